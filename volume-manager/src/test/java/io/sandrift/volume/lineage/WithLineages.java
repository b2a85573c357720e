package io.sandrift.volume.lineage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.lineage.LineageException.Reason;
import io.sandrift.volume.partition.WithZooKeeper;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.BeforeEach;

/** A test fixture that provides a volume "db" that is ready for snapshots. */
abstract class WithLineages extends WithZooKeeper {

  static final SnapshotName MONDAY = SnapshotName.parse("db:monday");

  Instant now;
  Lineages lineages;
  Volume db;

  @BeforeEach
  void createVolume() {
    now = Instant.EPOCH; // so that numbers count from 1

    lineages = at(zookeeper);
    db = placed("db");
  }

  Lineages at(CuratorFramework client) {
    return new Lineages(client, () -> now, Duration.ZERO);
  }

  PendingSnapshots begin(String... names) {
    return lineages.begin(Stream.of(names).map(SnapshotName::parse).toList(), "", any -> {});
  }

  void take(String... names) {
    lineages.finish(begin(names), Labels.NONE);
  }

  Volume cloned(String name) {
    return lineages.clone(MONDAY, spec(name)).volume();
  }

  Lineage lineage() {
    return lineages.read(db.id());
  }

  /** Holds when it is first checked, but ends before the transaction that relies on it. */
  Precondition outdatedAtOnce() throws Exception {
    zookeeper.create().forPath("/condition");
    return () ->
        Znodes.withZooKeeper(
            "check",
            () -> {
              if (zookeeper.checkExists().forPath("/condition") == null) {
                throw new IllegalStateException("the condition has ended");
              }
              zookeeper.delete().forPath("/condition");
              return List.of(zookeeper.transactionOp().check().forPath("/condition"));
            });
  }

  static VolumeSpec spec(String name) {
    return VolumeSpec.of(new VolumeName(name), 2 << 20);
  }

  static void assertRefused(Reason reason, String words, Runnable change) {
    assertThatThrownBy(change::run)
        .hasMessageContaining(words)
        .isInstanceOfSatisfying(
            LineageException.class, e -> assertThat(e.reason()).isEqualTo(reason));
  }
}
