package io.sandrift.deploy.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.deploy.simulation.ModelVolume.Mix;
import io.sandrift.load.link.Following;
import io.sandrift.load.link.Link;
import io.sandrift.load.link.Traffic;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.CopyBatch;
import io.sandrift.volume.balance.LocalityOutlook;
import io.sandrift.volume.balance.LocalityOutlook.Obstacle;
import io.sandrift.volume.balance.ReplicaMove;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.placement.HomeServer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How data follow sessions. Four servers have two equal disks each. */
@Tag("D3")
class LocalityTest {

  private static final double SPEED = 1000;
  private static final long CAPACITY = 32L << 30;
  private static final long SMALL = CAPACITY / 200;
  private static final double LINK = 10e6;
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
  void theRolesOfTwelveVolumesFollowWithinTenSeconds() {
    cluster = cluster(BalanceMode.ROLES, "ssd");
    List<ModelVolume> volumes = Stream.generate(() -> volume(Locality.AUTO, 0)).limit(12).toList();
    volumes.forEach(volume -> volume.demand = 10);
    cluster.run(4);
    assertThat(cluster.shifts).isEmpty();
    cluster.run(6);
    assertThat(volumes).allMatch(volume -> ledBy(A, volume) == PARTITIONS / 2);
  }

  @Test
  void rolesDoNotWaitForAnotherVolumesCopies() {
    ModelVolume large = volume(Locality.LOCAL, CAPACITY / 40);
    cluster.run(10);
    ModelVolume late = volume(Locality.AUTO, 0);
    late.sessions = List.of(B);
    cluster.run(6);
    assertThat(large.partitions).anyMatch(ModelPartition::isMoving);
    assertThat(ledBy(B, late)).isEqualTo(PARTITIONS / 2);
  }

  @Test
  void nearlyEmptyVolumesOfIdleHostsGatherWithinHalfAMinute() {
    List<ModelVolume> volumes =
        Stream.generate(() -> volume(Locality.AUTO, 1 << 20)).limit(8).toList();
    volumes.forEach(volume -> volume.demand = 1e-6);
    cluster.run(30);
    assertThat(volumes).allMatch(volume -> ledBy(A, volume) == PARTITIONS);
  }

  @Test
  void aVolumeIsCopiedOnlyOnceItsHostRepaysThat() {
    ModelVolume volume = volume(Locality.AUTO, SMALL);
    volume.demand = 0.1;
    cluster.run(20 * MINUTE);
    assertThat(copies()).isEmpty();
    assertThat(cluster.outlook(volume))
        .isEqualTo(
            new LocalityOutlook(SMALL * PARTITIONS / 2, Obstacle.NOT_REPAID, Following.PRIMARIES));

    volume.demand = 100;
    cluster.run(2 * MINUTE);
    assertThat(cluster.outlook(volume)).isEqualTo(new LocalityOutlook(0L, null, Following.COPIES));
  }

  @Test
  void aShortBurstCopiesOnlyAPartOfAVolume() {
    ModelVolume volume = volume(Locality.AUTO, CAPACITY / 40);
    volume.demand = 5;
    cluster.run(10);
    volume.demand = 0.01;
    cluster.run(20 * MINUTE);
    assertThat(copies()).hasSizeBetween(1, 4);
  }

  @Test
  void sharedAndStripedVolumesStay() {
    volume(Locality.LOCAL, SMALL).sessions = List.of(A, B);
    volume(Locality.STRIPED, SMALL);
    volume(Locality.SHARED, SMALL);
    assertNothingMoves();
  }

  @Test
  void aFullVolumeOfHalfTheFreeSpaceGetsAHomeAndKeepsIt() {
    for (int s = 4; s < 8; s++) {
      cluster.addDisk(cluster.addServer(20 * SPEED), "ssd", SPEED, 2 * CAPACITY);
    }
    ModelVolume volume = cluster.addVolume(2, Mix.ALL_KINDS, 100);
    volume.locality = Locality.AUTO;
    volume.sessions = List.of(A);
    for (int p = 0; p < 32; p++) {
      int s = p % 8;
      cluster.addPartition(
          volume,
          CAPACITY / 36,
          Stream.of(s, (s + 1) % 8)
              .map(each -> cluster.server(new ServerId("s" + each)).disks)
              .map(disks -> disks.get(volume.partitions.size() / 8 % disks.size()))
              .toList());
    }
    cluster.run(30 * MINUTE);
    assertThat(ledBy(A, volume)).isEqualTo(32);
  }

  @Test
  void aVolumeThatWouldFillItsServerOverSeventyPercentIsNotCopied() {
    ModelVolume volume = volume(Locality.LOCAL, CAPACITY / 16);
    assertNothingIsCopied(volume, Obstacle.NO_SPACE);
  }

  @Test
  void aThinVolumeThatCouldNotGrowThereIsNotCopied() {
    ModelVolume volume = volume(Locality.LOCAL, 0);
    volume.sizeBytes = CAPACITY;
    assertNothingIsCopied(volume, Obstacle.NO_SPACE);
    assertThat(cluster.outlook(volume).following()).isEqualTo(Following.PRIMARIES);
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
  void theModeRolesCopiesNothing() {
    cluster = cluster(BalanceMode.ROLES, "ssd");
    assertNothingIsCopied(volume(Locality.LOCAL, SMALL), Obstacle.MODE);
  }

  @Test
  void rolesOnHardDisksFollowForAFullLink() {
    cluster = cluster(BalanceMode.FULL, "hdd");
    fill(B, new Traffic(LINK, LINK));
    ModelVolume volume = volume(Locality.AUTO, SMALL);
    assertNothingIsCopied(volume, Obstacle.HARD_DISKS);
    assertThat(ledBy(A, volume)).isEqualTo(PARTITIONS / 2);
    assertThat(cluster.outlook(volume).following()).isEqualTo(Following.PRIMARIES);
  }

  @Test
  void aStripedVolumesRolesComeToASessionWhoseLinkReceivesTooMuch() {
    fill(A, new Traffic(LINK, LINK / 2));
    ModelVolume volume = volume(Locality.STRIPED, SMALL);
    assertNothingIsCopied(volume, Obstacle.STRIPED);
    assertThat(ledBy(A, volume)).isEqualTo(PARTITIONS / 2);
    assertThat(cluster.shifts).allMatch(shift -> shift.to().server().equals(A));
  }

  @Test
  void aStripedVolumesRolesLeaveALinkThatSendsTooMuchOnlyOnce() {
    fill(B, new Traffic(LINK / 2, LINK));
    ModelVolume volume = volume(Locality.STRIPED, SMALL);
    cluster.run(10);
    assertThat(ledBy(B, volume)).isZero();

    cluster.shifts.clear();
    fill(new ServerId("s2"), new Traffic(LINK / 2, LINK));
    cluster.run(5 * MINUTE);
    assertThat(ledBy(B, volume)).isZero();
  }

  @Test
  void aStripedVolumeStaysIfNoHandoverLowersTheFullDirection() {
    fill(B, new Traffic(LINK, LINK / 2));
    volume(Locality.STRIPED, SMALL);
    assertNothingMoves();
  }

  @Test
  void aStripedVolumeThatAnAdministratorHasLaidOutStaysOnAFullLink() {
    fill(A, new Traffic(LINK, LINK / 2));
    ModelVolume volume = volume(Locality.STRIPED, SMALL);
    cluster.plannedByHand.add(volume.id);
    assertNothingMoves();
    assertThat(cluster.outlook(volume).following()).isEqualTo(Following.NOTHING);
  }

  @Test
  void copiesGetAFifthOfAFullLinkInShortBatches() {
    fill(B, new Traffic(LINK, LINK));
    volume(Locality.AUTO, 16 << 20);
    cluster.run(6);
    assertThat(CopyBatch.rateOf(copies(), cluster.links)).isEqualTo((long) LINK / 5);
    assertThat(copies()).filteredOn(copy -> copy.from().server().equals(B)).hasSize(3);
  }

  @Test
  void aSmallCopyToAFullLinkDoesNotUnleashTheOtherCopiesOfItsBatch() {
    fill(B, new Traffic(LINK, LINK));
    volume(Locality.AUTO, 1024).sessions = List.of(B);
    volume(Locality.AUTO, 16 << 20);
    cluster.run(6);
    List<ReplicaMove> batch =
        copies().stream().filter(copy -> !copy.copy().replicas().get(0).equals(B)).toList();
    assertThat(batch).extracting(copy -> copy.to().server()).contains(A, B);
    assertThat(CopyBatch.rateOf(batch, cluster.links)).isEqualTo((long) LINK / 5);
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
  void aHostThatAlternatesEveryMinuteSoonMovesNothingMore() {
    ModelVolume volume = volume(Locality.AUTO, SMALL);
    alternate(volume, 8, MINUTE);
    cluster.shifts.clear();
    alternate(volume, 20, MINUTE);
    assertThat(cluster.shifts).isEmpty();
    assertThat(cluster.outlook(volume).following()).isEqualTo(Following.NOTHING);
  }

  @Test
  @Tag("long")
  void aHostThatAlternatesEveryHourHasItsVolumeCopiedThreeTimesADay() {
    ModelVolume volume = volume(Locality.AUTO, SMALL);
    alternate(volume, 12, 60 * MINUTE);
    assertThat(copies()).hasSize(3 * PARTITIONS);
    assertThat(cluster.outlook(volume).obstacle()).isEqualTo(Obstacle.DAILY_LIMIT);
  }

  @Test
  void dataFollowAMovedSessionAndTheOtherCopiesStayStriped() {
    ModelVolume volume = gathered(SMALL);
    volume.sessions = List.of(B);
    cluster.run(2 * MINUTE);
    assertThat(ledBy(B, volume)).isEqualTo(PARTITIONS);
    assertThat(
            volume.entries().stream()
                .collect(Collectors.groupingBy(entry -> entry.replicas().get(1)))
                .values())
        .hasSize(3)
        .allMatch(its -> its.size() <= PARTITIONS / 2);
  }

  @Test
  void aSessionMayReturnToAHomeServerThatHasRestarted() {
    ModelVolume volume = gathered(SMALL);
    cluster.shifts.clear();
    cluster.server(A).runs = false;
    volume.sessions = List.of(B);
    cluster.run(20);
    cluster.server(A).runs = true;
    cluster.run(5 * MINUTE);
    assertThat(cluster.shifts).isEmpty();
  }

  @Test
  void aSessionMayReturnToAHomeServerThatWasDrained() {
    ModelVolume volume = gathered(SMALL);
    cluster.shifts.clear();
    cluster.server(A).isDraining = true;
    volume.sessions = List.of(B);
    cluster.run(20);
    cluster.server(A).isDraining = false;
    cluster.run(5 * MINUTE);
    assertThat(cluster.shifts).isEmpty();
  }

  @Test
  void aNewMasterLetsASessionReturnToItsHomeServer() {
    ModelVolume volume = gathered(SMALL);
    cluster.shifts.clear();
    cluster.server(A).runs = false;
    volume.sessions = List.of(B);
    cluster.run(20);
    cluster.server(A).runs = true;
    cluster.replaceMaster();
    cluster.run(5 * MINUTE);
    assertThat(cluster.shifts).isEmpty();

    cluster.run(8 * MINUTE);
    assertThat(homeOf(volume)).contains(B);
  }

  @Test
  void aVolumeThatBecomesSharedIsStripedAgain() {
    ModelVolume volume = gathered(SMALL);
    volume.sessions = List.of(A, B);
    cluster.run(35 * MINUTE);
    assertThat(HomeServer.primaryCounts(volume.entries()).values())
        .hasSize(4)
        .allMatch(led -> led <= 8);
  }

  @Test
  void theOutlookSaysThatAVolumeWasSharedLately() {
    ModelVolume volume = gathered(SMALL);
    volume.sessions = List.of(A, B);
    cluster.run(35 * MINUTE);
    volume.sessions = List.of(A);
    cluster.run(MINUTE);
    assertThat(cluster.outlook(volume).inWords()).contains("share", "did within the last day");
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
  void aVolumeThatCannotGatherIsTriedOnlyEveryTenMinutes() {
    volume(Locality.LOCAL, CAPACITY / 16);
    cluster.run(120 * MINUTE);
    int before = cluster.lineagesListed;
    cluster.run(120 * MINUTE);
    assertThat(cluster.lineagesListed - before).isBetween(11, 13);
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

  private void alternate(ModelVolume volume, int stays, int seconds) {
    for (int i = 0; i < stays; i++) {
      volume.sessions = List.of(i % 2 == 0 ? A : B);
      cluster.run(seconds);
    }
  }

  /** Reports this server's link as full, and the others as idle. */
  private void fill(ServerId full, Traffic traffic) {
    cluster.disks.forEach(
        disk -> cluster.links.put(disk.server.id, new Link(Traffic.NONE, LINK, true, true, false)));
    cluster.links.put(full, new Link(traffic, LINK, true, true, true));
  }

  private List<ReplicaMove> copies() {
    return cluster.shifts.stream().filter(ReplicaMove::changesServer).toList();
  }

  private static long ledBy(ServerId server, ModelVolume volume) {
    return HomeServer.primaryCounts(volume.entries()).getOrDefault(server, 0);
  }

  private void assertNothingIsCopied(ModelVolume volume, Obstacle reason) {
    cluster.run(5 * MINUTE);
    assertThat(copies()).isEmpty();
    assertThat(cluster.outlook(volume).obstacle()).isEqualTo(reason);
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
