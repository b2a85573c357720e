package io.sandrift.server.iscsi.portal.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Elects a group portal's holder with a real ZooKeeper, in virtual time. No session ever expires.
 */
@Tag("S7")
@Timeout(60)
class HolderElectionTest {

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private final CuratorFramework one = ENSEMBLE.client();
  private final CuratorFramework two = ENSEMBLE.client();

  private final String portal = UUID.randomUUID().toString();
  private final HolderElection holder = election(one, "a");
  private final HolderElection other = election(two, "b");
  private BooleanSupplier isUnreachable = () -> false;
  private long now;

  @BeforeEach
  void elect() throws Exception {
    beats(1, holder, other);
  }

  @Test
  void aHolderThatWritesStaysThoughItCannotBeReached() throws Exception {
    isUnreachable = () -> true;
    beats(8, holder, other);
    assertThat(holder.isConfirmed()).isTrue();
    assertThat(other.holder()).contains(new ServerId("a"));
  }

  @Test
  void aSilentHolderIsReplacedAfterASecond() throws Exception {
    beats(4, other);
    assertThat(other.isWon()).isFalse();
    beats(1, other);
    assertThat(other.isWon()).isTrue();
    assertThat(holder.isConfirmed()).isFalse();
  }

  @Test
  void aKilledHolderIsReplacedSooner() throws Exception {
    isUnreachable = () -> true;
    beats(2, other);
    assertThat(other.isWon()).isTrue();
  }

  @Test
  void aHolderThatWakesDoesNotTakeItBack() throws Exception {
    beats(5, other);
    beats(8, holder, other);
    assertThat(holder.holder()).contains(new ServerId("b"));
  }

  @Test
  void aWriteAtTheLastMomentKeepsIt() throws Exception {
    isUnreachable =
        () -> {
          assertDoesNotThrow(() -> holder.poll(true));
          return true;
        };
    beats(2, other);
    assertThat(other.holder()).contains(new ServerId("a"));
  }

  @Test
  void timeWithoutPollingDoesNotCountAsSilence() throws Exception {
    now += Duration.ofMinutes(1).toNanos();
    beats(1, other);
    assertThat(other.isWon()).isFalse();
  }

  @Test
  void theHoldersNextProcessTakesItAtOnce() throws Exception {
    HolderElection restarted = election(two, "a");
    restarted.poll(true);
    assertThat(restarted.isConfirmed()).isTrue();
  }

  private HolderElection election(CuratorFramework zookeeper, String id) {
    return new HolderElection(
        zookeeper, portal, new ServerId(id), asked -> isUnreachable.getAsBoolean(), () -> now);
  }

  private void beats(int count, HolderElection... looking) throws Exception {
    for (int i = 0; i < count; i++) {
      now += HolderElection.BEAT.toNanos();
      for (HolderElection election : looking) {
        election.poll(true);
      }
    }
  }
}
