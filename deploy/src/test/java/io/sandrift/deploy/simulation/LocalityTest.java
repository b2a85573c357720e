package io.sandrift.deploy.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.deploy.simulation.ModelVolume.Mix;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.ReplicaMove;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.placement.HomeServer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How data follow sessions. Four servers have two equal disks each. */
@Tag("D3")
class LocalityTest {

  private static final double SPEED = 1000;
  private static final long CAPACITY = 32L << 30;
  private static final long SMALL = CAPACITY / 200;
  private static final int PARTITIONS = 24;
  private static final int MINUTE = 60;
  private static final ServerId A = new ServerId("s0");
  private static final ServerId B = new ServerId("s1");

  private ModelCluster cluster = cluster(BalanceMode.FULL, "ssd");

  @Test
  void aLocalVolumeGathersSoonAndItsOtherCopiesStayStriped() {
    ModelVolume volume = gathered(SMALL);

    assertThat(volume.entries()).allMatch(entry -> entry.primary().equals(A));
    assertThat(volume.entries().stream().map(entry -> entry.replicas().get(1)).distinct())
        .hasSize(3);
    assertThat(cluster.shifts).filteredOn(ReplicaMove::changesServer).hasSize(PARTITIONS / 2);
  }

  @Test
  void anAutoVolumeGathersOnlyAfterHalfAnHour() {
    ModelVolume volume = volume(Locality.AUTO, SMALL);
    cluster.run(29 * MINUTE);
    assertThat(cluster.shifts).isEmpty();
    cluster.run(4 * MINUTE);
    assertThat(homeOf(volume)).contains(A);
  }

  @Test
  void sharedStripedAndNearlyIdleVolumesStay() {
    volume(Locality.LOCAL, SMALL).sessions = List.of(A, B);
    volume(Locality.STRIPED, SMALL);
    volume(Locality.SHARED, SMALL);
    volume(Locality.AUTO, SMALL).demand = 5;
    assertNothingMoves();
  }

  @Test
  void aVolumeThatIsTooLargeStays() {
    volume(Locality.LOCAL, CAPACITY / 16);
    assertNothingMoves();
  }

  @Test
  void aThinVolumeThatCouldNotGrowThereStays() {
    ModelVolume volume = volume(Locality.LOCAL, 0);
    volume.sizeBytes = CAPACITY;
    assertNothingMoves();
  }

  @Test
  void aVolumeOnHardDisksStays() {
    cluster = cluster(BalanceMode.FULL, "hdd");
    volume(Locality.LOCAL, SMALL);
    assertNothingMoves();
  }

  @Test
  void aVolumeThatKeepsAllDisksBusyStays() {
    volume(Locality.LOCAL, SMALL).demand = 20 * SPEED;
    assertNothingMoves();
  }

  @Test
  void theModeRolesKeepsAPlacement() {
    cluster = cluster(BalanceMode.ROLES, "ssd");
    volume(Locality.LOCAL, SMALL);
    assertNothingMoves();
  }

  @Test
  void gatheringKeepsEachPartitionInTwoZones() {
    cluster.disks.forEach(disk -> disk.server.zone = "z" + cluster.disks.indexOf(disk) / 2 % 2);
    assertThat(gathered(SMALL).entries())
        .allMatch(entry -> cluster.server(entry.replicas().get(1)).zone.equals("z1"));
  }

  @Test
  @Tag("long")
  void evenSpaceLeavesAHomeServerItsCopies() {
    List<ModelVolume> volumes = List.of(gathered(CAPACITY / 120), gathered(CAPACITY / 120));
    cluster.run(90 * MINUTE);
    assertThat(volumes).flatMap(ModelVolume::entries).allMatch(entry -> entry.primary().equals(A));
  }

  @Test
  @Tag("long")
  void dataFollowASessionThatKeepsMovingOnlyOnce() {
    ModelVolume volume = volume(Locality.AUTO, SMALL);
    for (ServerId server : List.of(A, B, A, B)) {
      volume.sessions = List.of(server);
      cluster.run(40 * MINUTE);
    }
    assertThat(cluster.shifts).isNotEmpty().allMatch(shift -> shift.to().server().equals(A));
  }

  @Test
  void dataLeaveTheirHomeServerOnlyAfterALongStayElsewhere() {
    ModelVolume volume = gathered(SMALL);
    cluster.replaceMaster();
    volume.sessions = List.of(B);
    cluster.run(29 * MINUTE);
    assertThat(homeOf(volume)).contains(A);
    cluster.run(5 * MINUTE);
    assertThat(homeOf(volume)).contains(B);
  }

  @Test
  void aVolumeThatBecomesSharedIsStripedAgain() {
    ModelVolume volume = gathered(SMALL);
    cluster.replaceMaster();
    volume.sessions = List.of(A, B);
    cluster.run(35 * MINUTE);
    assertThat(HomeServer.primaryCounts(volume.entries()).values())
        .hasSize(4)
        .allMatch(led -> led <= 8);
  }

  @Test
  void heatSpreadsAVolumeAndLocalityDoesNotUndoThat() {
    ModelVolume volume = gathered(SMALL);
    volume.demand = 4.5 * SPEED;
    assertThat(cluster.service()).isLessThan(0.6);
    cluster.run(10 * MINUTE);
    assertThat(cluster.service()).isGreaterThan(0.9);

    volume.demand = 100;
    cluster.shifts.clear();
    assertNothingMoves();
  }

  @Test
  void primariesThatAnAdministratorHasMovedStayAway() {
    gathered(SMALL)
        .partitions
        .subList(0, PARTITIONS / 2)
        .forEach(partition -> partition.prefer(partition.entry.replicas().get(1)));
    cluster.shifts.clear();
    assertNothingMoves();
  }

  @Test
  void aStripedVolumeKeepsALayoutWithAllPrimariesAtOneServer() {
    gathered(SMALL).locality = Locality.STRIPED;
    cluster.shifts.clear();
    assertNothingMoves();
  }

  @Test
  void linkedClonesAreStripedAlthoughOneQuietSessionIsSeen() {
    assertThat(homeOf(cloned())).isEmpty();
  }

  @Test
  void aCloneForAQuarterOfAnHourMovesNothing() {
    ModelVolume volume = gathered(SMALL);
    cluster.shifts.clear();
    volume.locality = Locality.SHARED;
    cluster.run(15 * MINUTE);
    assertThat(cluster.shifts).isEmpty();
  }

  @Test
  void aNewMasterLeavesAHomeServerItsCopies() {
    List.of(gathered(CAPACITY / 120), gathered(CAPACITY / 120))
        .forEach(volume -> volume.locality = Locality.AUTO);
    cluster.replaceMaster();
    cluster.shifts.clear();
    cluster.run(25 * MINUTE);
    assertThat(cluster.shifts).isEmpty();
  }

  @Test
  void primariesThatAreMovedAwayEarlyInAStayAreNotGathered() {
    ModelVolume volume = volume(Locality.AUTO, SMALL);
    cluster.run(5 * MINUTE);
    ModelPartition first = volume.partitions.get(0);
    first.prefer(first.entry.replicas().get(1));
    assertNothingMoves();
  }

  @Test
  void weightsDoNotPreventStriping() {
    cluster.server(B).weight = 2;
    assertThat(homeOf(cloned())).isEmpty();
  }

  @Test
  void aVolumeThatLosesItsClonesDoesNotGatherAtOnce() {
    cloned().locality = Locality.LOCAL;
    cluster.shifts.clear();
    assertNothingMoves();
  }

  @Test
  @Tag("long")
  void aVolumeThatCannotGatherIsTriedEverMoreRarely() {
    volume(Locality.LOCAL, CAPACITY / 16);
    cluster.run(120 * MINUTE);
    int before = cluster.lineagesListed;
    cluster.run(120 * MINUTE);
    assertThat(cluster.lineagesListed - before).isOne();
  }

  @Test
  void aSecondPassingCloneDoesNotEndTheDaysRest() {
    ModelVolume volume = cloned();
    for (Locality next : List.of(Locality.LOCAL, Locality.SHARED, Locality.LOCAL)) {
      volume.locality = next;
      cluster.run(4 * MINUTE);
    }

    assertThat(homeOf(volume)).isEmpty();
  }

  private ModelVolume cloned() {
    ModelVolume volume = gathered(SMALL);
    volume.locality = Locality.SHARED;
    volume.demand = 1;
    cluster.run(24 * MINUTE);
    return volume;
  }

  private void assertNothingMoves() {
    cluster.run(35 * MINUTE);
    assertThat(cluster.shifts).isEmpty();
  }

  private ModelVolume gathered(long partitionBytes) {
    ModelVolume volume = volume(Locality.LOCAL, partitionBytes);
    cluster.run(4 * MINUTE);
    assertThat(homeOf(volume)).contains(A);
    return volume;
  }

  /** An evenly striped volume with one session, at A. */
  private ModelVolume volume(Locality locality, long partitionBytes) {
    ModelVolume volume = cluster.addVolume(2, Mix.ALL_KINDS, 100);
    volume.locality = locality;
    volume.sessions = List.of(A);
    for (int p = 0; p < PARTITIONS; p++) {
      cluster.addPartition(
          volume,
          partitionBytes,
          List.of(cluster.disks.get(p % 8), cluster.disks.get((p + 2) % 8)));
    }
    return volume;
  }

  private static Optional<ServerId> homeOf(ModelVolume volume) {
    return HomeServer.of(volume.entries());
  }

  private static ModelCluster cluster(BalanceMode mode, String diskClass) {
    ModelCluster cluster = new ModelCluster(mode, 1);
    for (int s = 0; s < 4; s++) {
      ModelServer server = cluster.addServer(20 * SPEED);
      cluster.addDisk(server, diskClass, SPEED, CAPACITY);
      cluster.addDisk(server, diskClass, SPEED, CAPACITY);
    }
    return cluster;
  }
}
