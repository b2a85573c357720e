package io.sandrift.server.node.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.MemberStatus;
import io.sandrift.load.ensemble.roster.Roster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class CatchUpsTest {
  private static final int WITNESS = 3;

  private static final class Link implements CatchUps.Connection {
    long remaining = 20_000_000;
    boolean isOpen = true;

    @Override
    public boolean isOpen() {
      return isOpen;
    }

    @Override
    public long remainingBytes() {
      return remaining;
    }

    @Override
    public void close() {
      isOpen = false;
    }
  }

  private long nanos;
  private final CatchUps catchUps = new CatchUps(() -> nanos);
  private final Link link = new Link();

  @BeforeEach
  void begin() {
    catchUps.begin(WITNESS, link);
    catchUps.poll();
  }

  @Test
  void aTransferLastsAsLongAsItAdvances() {
    pass(Duration.ofHours(1), 1000);

    assertThat(link.isOpen).isTrue();
  }

  @Test
  void aTransferThatStandsStillEndsAfterTheTimeout() {
    pass(CatchUps.TIMEOUT, 0);
    assertThat(link.isOpen).isTrue();

    pass(Duration.ofSeconds(1), 0);
    assertThat(link.isOpen).isFalse();
  }

  @Test
  void aMemberThatHasCaughtUpKeepsItsConnectionAndLeavesTheList() {
    catchUps.finish(WITNESS);

    pass(CatchUps.TIMEOUT.multipliedBy(2), 0);

    assertThat(link.isOpen).isTrue();
    assertThat(catchUps.progress()).isEmpty();
  }

  @Test
  void aNewAttemptEndsTheFormerOne() {
    catchUps.begin(WITNESS, new Link());

    assertThat(link.isOpen).isFalse();
  }

  @Test
  void anElectionWaitsOnlyForAVoterThatIsReceivingData() {
    pass(Duration.ofSeconds(10), 1000);
    assertThat(catchUps.isProgressing(member -> member == WITNESS)).isTrue();
    assertThat(catchUps.isProgressing(member -> member != WITNESS)).isFalse();

    pass(CatchUps.RECENT.plusSeconds(1), 0);
    assertThat(catchUps.isProgressing(member -> true)).isFalse();
  }

  @Test
  void theStatusSaysHowLongTheRestTakes() {
    pass(Duration.ofSeconds(20), 250_000);

    assertThat(problem())
        .contains("w is catching up (25 % of 20.0 MB at 2.0 Mbit/s, about 61 s left)")
        .doesNotContain("start sandrift-zookeeper");
  }

  @Test
  void theStatusSaysWhenATransferHasStopped() {
    pass(Duration.ofSeconds(20), 250_000);
    pass(CatchUps.GRACE.plusSeconds(1), 0);

    assertThat(problem()).contains("w has stopped receiving the catalog (25 % of 20.0 MB)");
  }

  private String problem() {
    List<Machine> machines =
        List.of(
            new Machine(1, "a", "192.0.2.11", "", false, "", false),
            new Machine(WITNESS, "w", "192.0.2.19", "", true, "", false));
    return new EnsembleState(
            new Roster(4, machines, List.of()),
            List.of(),
            1,
            Map.of(1, new MemberStatus(true, 0, "", catchUps.progress(), true)))
        .problem(Set.of())
        .orElseThrow();
  }

  private void pass(Duration time, long bytesPerSecond) {
    for (long second = 0; second < time.toSeconds(); second++) {
      nanos += Duration.ofSeconds(1).toNanos();
      link.remaining -= bytesPerSecond;
      catchUps.poll();
    }
  }
}
