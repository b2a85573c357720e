package io.sandrift.server.disks;

import static io.sandrift.server.disks.DiskServer.PARTITIONS;
import static io.sandrift.server.disks.DiskServer.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.fault.ExpectedFault;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.hosting.HostingServer;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.redundancy.PartitionHealth;
import io.sandrift.volume.redundancy.VolumeReplicaReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Real moves off the data directory, with the rounds and the clock in the test's hands. */
@Tag("S12")
@Tag("gate")
class DiskMoverTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final Duration REST = Duration.ofSeconds(10);

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  private final List<DiskServer> servers = new ArrayList<>();
  private final Worker thread = new Worker("moves");
  private final AtomicLong clock = new AtomicLong();
  @TempDir private Path directory;
  private volatile Runnable beforeErasing = () -> {};
  private DiskServer server;
  private Volume volume;
  private DiskMover mover;

  private void start(String... names) throws Exception {
    HostingServer.Cluster cluster = DiskServer.cluster(names);
    volume = DiskServer.createVolume(zookeeper, cluster);
    for (String name : names) {
      servers.add(new DiskServer(name, directory, ENSEMBLE.client(), cluster));
    }
    server = servers.get(0);
    assertThat(server.write(volume, PARTITIONS)).isEqualTo(IoStatus.OK);
    server.addDisk("d1");
    mover =
        new DiskMover(
            new MovableCopies(
                server.id,
                server.disks,
                server.hosting.hosting,
                server.hosting.online,
                thread::isClosed),
            server.arrivals::resign,
            server.registry,
            DiskServer.REBUILD_AFTER,
            () -> beforeErasing.run(),
            clock::get,
            LockSupport::parkNanos);
  }

  @AfterEach
  void stop() throws Exception {
    thread.close();
    thread.awaitEnd(SOON);
    for (DiskServer each : servers) {
      each.close();
    }
  }

  @Test
  void aDrainMovesAnOnlyCopyAndErasesItsSource() throws Exception {
    start("a");
    use(Disk.FIRST, DiskList.Use.DRAINING);

    round();

    assertIsDrained();
  }

  /** The clock stands still, so nothing but the rejoining ends the move. */
  @Test
  void theSourceOfAReplicaIsErasedOnceThatHasRejoined() throws Exception {
    start("a", "b");
    use(Disk.FIRST, DiskList.Use.DRAINING);

    assertThat(thread.submit(() -> mover.runOnce(id -> List.of(), false, BalanceMode.FULL)))
        .succeedsWithin(SOON);

    assertIsDrained();
  }

  @Test
  void aDrainWithoutRoomSaysSoAndIsTriedAgainAfterARest() throws Exception {
    start("a");
    use(Disk.FIRST, DiskList.Use.DRAINING);
    use(1, DiskList.Use.DRAINING);
    round();
    use(1, DiskList.Use.ACTIVE);

    round();
    assertThat(mover.work(Disk.FIRST).problem).contains("'db' can't move: no other disk");
    pass(REST);

    assertIsDrained();
  }

  @Test
  @ExpectedFault("a bug")
  void aBugIsReportedAndErasesNothing() throws Exception {
    start("a");
    beforeErasing =
        () -> {
          throw new IllegalStateException("a bug");
        };
    use(Disk.FIRST, DiskList.Use.DRAINING);

    round();

    assertThat(mover.work(Disk.FIRST).problem).contains("see the server's log", "a bug");
    assertThat(mover.isSwept(Disk.FIRST)).isFalse();
    assertThat(server.bytesOn(Disk.FIRST, volume)).isPositive();
    beforeErasing = () -> {};
    pass(REST);
    assertIsDrained();
  }

  @Test
  @ExpectedFault("a bug")
  void aBugInOneLineageDoesNotEndTheSweep() throws Exception {
    Volume other = DiskServer.createVolume(zookeeper, DiskServer.cluster("a"), "other");
    start("a");
    assertThat(server.write(other, PARTITIONS)).isEqualTo(IoStatus.OK);
    AtomicLong erasures = new AtomicLong();
    beforeErasing =
        () -> {
          // The erasure after each move fails, and so does the sweep's first.
          if (erasures.incrementAndGet() <= 3) {
            throw new IllegalStateException("a bug");
          }
        };
    use(Disk.FIRST, DiskList.Use.DRAINING);

    round();

    assertThat(List.of(volume, other))
        .map(each -> server.bytesOn(Disk.FIRST, each) > 0)
        .containsExactlyInAnyOrder(true, false);
  }

  @Test
  void onlyThePlannedPartitionMoves() throws Exception {
    start("a");
    server.disks.setPlanned(Map.of(volume.lineage(), Map.of(2, 1)));

    round();

    assertThat(server.locations(volume)).containsExactly(0, 0, 1, 0);
    assertThat(mover.isFollowingPlan()).isFalse();
    server.assertHas(volume, PARTITIONS);
  }

  @Test
  void aDiskThatRefusesWritesShedsAtOnce() throws Exception {
    start("a");
    assertThat(server.write(volume, DiskServer.UNITS + 1)).isNotEqualTo(IoStatus.OK);

    assertThat(thread.submit(mover::freeUpSpace)).succeedsWithin(SOON).isEqualTo(true);

    assertThat(server.locations(volume)).contains(0, 1);
    server.assertHas(volume, DiskServer.UNITS / 2);
  }

  @Test
  void anOverdueDiskKeepsAnOnlyCopy() throws Exception {
    start("a");
    server.disks.setPlanned(Map.of(volume.lineage(), Map.of(2, 1)));
    round();
    server.disks.setPlanned(Map.of());
    server.disks.remove(server.disks.find(1).orElseThrow());

    round();
    pass(DiskServer.REBUILD_AFTER.minusSeconds(1));
    assertThat(mover.work(1).state).isEqualTo(MovePolicy.State.AWAITED);
    pass(Duration.ofSeconds(1));

    assertThat(mover.work(1).state).isEqualTo(MovePolicy.State.DEAD);
    assertThat(server.locations(volume)).containsExactly(0, 0, 1, 0);
  }

  /** The server's other disk has space for 32 stripe units of 256 KiB. */
  @ParameterizedTest
  @CsvSource({"1, true, true", "8, true, false", "0, true, false", "0, false, true"})
  @Tag("long")
  void theCopyOfARemovedDeadDiskStaysAtItsServerIfItFitsOrTheOtherCopyIsEmpty(
      long mebibytes, boolean isOtherLeading, boolean stays) throws Exception {
    start("a", "b");
    server.disks.setPlanned(Map.of(volume.lineage(), Map.of(2, 1)));
    round();
    server.disks.setPlanned(Map.of());
    server.disks.remove(server.disks.find(1).orElseThrow());
    use(1, DiskList.Use.ABANDONED);
    server.arrivals.withdraw(1);
    VolumeReplicaReport.Replica other =
        new VolumeReplicaReport.Replica(
            isOtherLeading, isOtherLeading ? entry(2).epoch() : 0, false, 0, Set.of());
    Map<ServerId, VolumeReplicaReport> reports =
        Map.of(servers.get(1).id, new VolumeReplicaReport(Map.of(2, other), mebibytes << 20, 0));
    List<PartitionHealth> survey = List.of(new PartitionHealth(2, entry(2), reports));

    await()
        .atMost(SOON)
        .until(
            () -> {
              thread.submit(() -> mover.runOnce(id -> survey, false, BalanceMode.FULL)).join();
              return !server.locations(volume).contains(1);
            });

    assertThat(entry(2).replicas().contains(server.id)).isEqualTo(stays);
    server.assertHas(volume, PARTITIONS);
  }

  private PartitionState entry(int partition) {
    return new PartitionMaps(zookeeper).find(volume.name()).orElseThrow().entry(partition);
  }

  private void use(int disk, DiskList.Use use) {
    server.registry.change(list -> list.with(disk, use));
  }

  private boolean round() {
    return thread.submit(() -> mover.runOnce(id -> List.of(), false, BalanceMode.FULL)).join();
  }

  private void pass(Duration time) {
    clock.addAndGet(time.toNanos());
    round();
  }

  private void assertIsDrained() {
    assertThat(mover.work(Disk.FIRST).problem).isNull();
    assertThat(server.locations(volume)).containsOnly(1);
    assertThat(server.bytesOn(Disk.FIRST, volume)).isZero();
    assertThat(mover.isSwept(Disk.FIRST)).isTrue();
    server.assertHas(volume, PARTITIONS);
  }
}
