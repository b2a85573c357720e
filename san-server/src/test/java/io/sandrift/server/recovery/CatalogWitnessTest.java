package io.sandrift.server.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two servers have checked ZooKeeper. Then one is dead, and the other reboots. */
@Tag("S12")
class CatalogWitnessTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final long BEFORE_REBOOT = 1L << 40;
  private static final long AFTER_REBOOT = 2L << 40;

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  private long now;
  private final CatalogWitness witness = newWitness();

  @BeforeEach
  void check() throws Exception {
    zookeeper.create().creatingParentsIfNeeded().forPath(Membership.SERVERS + "/a");
    witness.poll(false);
    new CheckedServers(zookeeper, A, () -> now).update(BEFORE_REBOOT, Set.of(A, B));
  }

  @ParameterizedTest
  @CsvSource({"true, 30, true", "true, 31, false", "false, 1, true", "false, 2, false"})
  void itConfirmsLongOnlyIfTheOthersCouldNotContinueWithoutIt(
      boolean isNeeded, int minutes, boolean confirms) {
    witness.poll(isNeeded);
    now += Duration.ofMinutes(minutes).toNanos();

    assertThat(confirmsAfterReboot(witness)).isEqualTo(confirms);
  }

  @Test
  void aRestartedWitnessDoesNotBelieveTheListThatItFinds() throws Exception {
    zookeeper
        .setData()
        .forPath(CatalogPaths.CHECKED, CheckedServers.encode(Set.of(A, B), BEFORE_REBOOT));
    CatalogWitness restarted = newWitness();
    restarted.poll(true);

    assertThat(confirmsAfterReboot(restarted)).isFalse();
  }

  @Test
  void itDoesNotConfirmAnotherCatalog() throws Exception {
    witness.poll(true);
    zookeeper
        .create()
        .forPath(CatalogPaths.IDENTITY, new ClusterIdentity(new UUID(1, 1), 2, 0).encode());

    assertThat(confirmsAfterReboot(witness)).isFalse();
  }

  @Test
  void itDoesNotConfirmAnOlderStateOfTheSameCatalog() throws Exception {
    zookeeper
        .create()
        .creatingParentsIfNeeded()
        .forPath(ServerCounter.path(A), ServerCounter.encode(8));
    witness.poll(true);

    zookeeper.setData().forPath(ServerCounter.path(A), ServerCounter.encode(7));

    assertThat(confirmsAfterReboot(witness)).isFalse();
  }

  private boolean confirmsAfterReboot(CatalogWitness running) {
    CheckedServers rebooted = new CheckedServers(zookeeper, A, () -> now);
    rebooted.checkedIn(AFTER_REBOOT);
    running.poll(true);
    rebooted.update(AFTER_REBOOT, Set.of());
    return rebooted.contains(B);
  }

  private CatalogWitness newWitness() {
    return new CatalogWitness(zookeeper, new ServerId("w"), () -> now);
  }
}
