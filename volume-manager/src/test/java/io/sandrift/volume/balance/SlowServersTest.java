package io.sandrift.volume.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.link.Link;
import io.sandrift.load.link.Traffic;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.ServerReport.LatePeer;
import io.sandrift.volume.balance.ServerReport.Speed;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three servers whose links carry 100 MB/s, unless a test says otherwise of c. */
@Tag("D2")
class SlowServersTest {
  private static final ServerId C = new ServerId("c");
  private static final List<ServerReport.VolumeLoad> USED =
      List.of(new ServerReport.VolumeLoad("db", VolumeId.random(), 0, 100, 4));

  private final Map<ServerId, Integer> testedAt = new HashMap<>();
  private final Map<ServerId, Link> links = new HashMap<>();
  private boolean isCDisturbed;
  private int probesDisturbedUntil;

  @Test
  void aServerThatOthersWaitForIsSlowIfItsLinkCarriesLittle() {
    assertThat(slowAfterAMinute(Set.of("a", "b"), 10e6))
        .extracting(SlowPart::part)
        .containsExactly(DiskOrServer.of(C));
  }

  @Test
  void aServerWhoseLinkIsOnlyFullIsNotSlow() {
    assertThat(slowAfterAMinute(Set.of("a", "b"), 95e6)).isEmpty();
  }

  @Test
  void aLinkThatIsFullAtItsSetSpeedIsNeitherSuspectedNorProbed() {
    links.put(C, new Link(new Traffic(10e6, 10e6), 10e6, true, true, true));

    assertThat(slowAfterAMinute(Set.of("a", "b"), 10e6)).isEmpty();
    assertThat(testedAt).isEmpty();
  }

  @Test
  void aSlowLinkIsFoundBesideFullOnesThatAreNotProbed() {
    Link full = new Link(new Traffic(100e6, 0), 100e6, true, true, true);
    links.putAll(Map.of(new ServerId("a"), full, new ServerId("b"), full));

    assertThat(slowAfterAMinute(Set.of("a", "b"), 10e6)).hasSize(1);
    assertThat(testedAt).containsOnlyKeys(C);
  }

  @Test
  void oneServersWordIsNotEnough() {
    assertThat(slowAfterAMinute(Set.of("a"), 10e6)).isEmpty();
  }

  @Test
  @Tag("D7")
  void complaintsAboutADisturbedServerAreDiscarded() {
    isCDisturbed = true;

    assertThat(slowAfterAMinute(Set.of("a", "b"), 10e6)).isEmpty();
    assertThat(testedAt).isEmpty();
  }

  @Test
  @Tag("D7")
  void aDisturbedProbeProvesNoSlowLink() {
    probesDisturbedUntil = 60;

    assertThat(slowAfterAMinute(Set.of("a", "b"), 10e6)).isEmpty();
  }

  @Test
  @Tag("D7")
  void aSlowLinkIsNamedAfterTheDisturbance() {
    probesDisturbedUntil = 30;

    assertThat(slowAfterAMinute(Set.of("a", "b"), 10e6)).hasSize(1);
  }

  @Test
  @Tag("D7")
  void theNetworkOfAServerThatStallsIsNotBlamed() {
    assertThat(slowAfterAMinute(Set.of("a", "b"), 0).get(0).inWords())
        .contains("it stalls")
        .doesNotContain("network");
  }

  private List<SlowPart> slowAfterAMinute(Set<String> witnesses, double linkOfC) {
    DataPlanner planner = new DataPlanner();
    BalanceState state = BalanceState.EMPTY;

    for (int second = 0; second < 60; second += 2) {
      List<ServerReport> reports = new ArrayList<>();
      for (ServerId server : List.of(new ServerId("a"), new ServerId("b"), C)) {
        Speed link =
            testedAt.containsKey(server)
                ? new Speed(server.equals(C) ? linkOfC : 100e6, second - testedAt.get(server))
                    .withDisturbance(testedAt.get(server) < probesDisturbedUntil)
                : null;
        List<LatePeer> late =
            witnesses.contains(server.value()) ? List.of(new LatePeer(C, 200)) : List.of();
        reports.add(
            new ServerReport(
                server,
                List.of(),
                late,
                link,
                USED,
                false,
                null,
                isCDisturbed && server.equals(C)));
      }
      DataPlanner.Outcome outcome =
          planner.plan(
              BalanceMode.FULL,
              state,
              new PlannerInput(reports, Map.of(), Set.of(), false, List.of(), links, Set.of()),
              Instant.EPOCH,
              Duration.ofSeconds(second));
      for (DiskOrServer part : outcome.tests()) {
        testedAt.put(part.server(), second);
      }
      state = outcome.state();
    }
    return state.slow();
  }
}
