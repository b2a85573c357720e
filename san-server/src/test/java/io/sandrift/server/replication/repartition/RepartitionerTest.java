package io.sandrift.server.replication.repartition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.repartition.Repartitioner.Answer;
import io.sandrift.server.replication.repartition.Repartitioner.Progress;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.VolumeTransitions;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.repartition.MoveReport;
import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.PlanRecord;
import io.sandrift.volume.repartition.PlanRequest;
import io.sandrift.volume.repartition.PlanResult;
import io.sandrift.volume.repartition.PlanState;
import io.sandrift.volume.repartition.Rebalance;
import io.sandrift.volume.repartition.ServerFacts;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What an operator who moves partitions, and a client who uses them meanwhile, experience. */
@Tag("D1")
@Tag("S12")
@Timeout(60)
@Tag("gate")
class RepartitionerTest {

  private static final Duration SOON = Duration.ofSeconds(30);

  /** Of each partition of the volume that is moved. */
  private static final int UNITS = 4;

  private static final long PARTITION = (long) UNITS * MovingCluster.UNIT;

  /** So slow that a plan's end can't come before the next step of a test. */
  private static final long SLOW = 10_000;

  private static TestingServer server;
  private CuratorFramework zookeeper;
  private MovingCluster cluster;
  private Volume volume;
  private MovingCluster.Server a;
  private MovingCluster.Server b;

  @BeforeAll
  static void startZooKeeper() throws Exception {
    server = TestZooKeeper.start();
  }

  @AfterAll
  static void stopZooKeeper() throws Exception {
    server.close();
  }

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    zookeeper = CuratorFrameworkFactory.newClient(server.getConnectString(), new RetryOneTime(100));
    zookeeper.start();
    cluster = new MovingCluster(zookeeper, directory, 2);
    volume = cluster.volume;
    a = cluster.a;
    b = cluster.b;
    for (int unit = 0; unit < 2 * UNITS; unit++) {
      a.write(unit, 100 + unit);
    }
  }

  @AfterEach
  void close() throws Exception {
    cluster.close();
    zookeeper.delete().deletingChildrenIfNeeded().forPath("/sandrift");
    zookeeper.close();
  }

  @Test
  void movedPartitionArrivesWithAllItsData() {
    Plan plan = plan(PlanRequest.removing(a.id));
    PlanRecord begun = begun(a, plan, 0);
    awaitState(begun, PlanState.DONE);
    assertThat(cluster.holders()).containsExactly("b", "b");
    for (int unit = 0; unit < 2 * UNITS; unit++) {
      assertThat(b.read(unit)).isEqualTo(100 + unit);
    }
    await().atMost(SOON).until(() -> a.allocatedBytes() == 0);
  }

  @Test
  void aPlanWithoutTheTrashLeavesOutOnlyDeletedVolumes() {
    assertThat(movesWithoutTrash()).isNotEmpty();
    new VolumeTransitions(zookeeper, InstantSource.system())
        .trash(volume, Duration.ofDays(1), false, 0);
    assertThat(movesWithoutTrash()).isEmpty();
  }

  private List<Move> movesWithoutTrash() {
    return ((PlanResult.Planned) a.repartitioner.planWithoutTrash(PlanRequest.removing(a.id)))
        .plan()
        .moves();
  }

  @Test
  void planProgressIsVisibleFromAnyServer() {
    PlanRecord begun = begun(b, plan(PlanRequest.removing(a.id)), SLOW);
    Progress early =
        await()
            .atMost(SOON)
            .until(() -> progress(begun), progress -> !progress.reports().isEmpty());
    assertThat(early.movesMade()).isZero();
    assertThat(early.reports()).extracting(MoveReport::server).containsExactly(a.id);
    await().atMost(SOON).until(() -> a.repartitioner.expectedRate() > 0);
    assertThat(b.repartitioner.rate(begun.id(), 0)).isInstanceOf(Answer.Done.class);
    awaitState(begun, PlanState.DONE);
    Progress late = progress(begun);
    assertThat(late.movesMade()).isEqualTo(2);
    assertThat(late.bytesMoved()).isEqualTo(2 * PARTITION);
    assertThat(late.reports()).isEmpty();
    assertThat(a.repartitioner.history()).extracting(PlanRecord::id).containsExactly(begun.id());
  }

  @Test
  void aLimitThatAnAdministratorSetsOnThePlannersPlanYieldsToHosts() {
    long id = a.repartitioner.runForPlanner(plan(PlanRequest.removing(a.id)), SLOW).orElseThrow();
    assertThat(a.repartitioner.history()).singleElement().matches(PlanRecord::hasSteadyRate);

    a.repartitioner.rate(id, SLOW / 2);
    a.repartitioner.pause(id);
    a.repartitioner.resume(id);
    assertThat(a.repartitioner.history()).singleElement().matches(its -> !its.hasSteadyRate());
  }

  @Test
  void aPausedPlanMovesNothingUntilItIsResumed() {
    PlanRecord begun = begun(a, plan(PlanRequest.removing(a.id)), SLOW);
    awaitHolders("ba", "a");
    assertThat(a.repartitioner.pause(begun.id())).isInstanceOf(Answer.Done.class);
    a.repartitioner.rate(begun.id(), 0);
    await()
        .during(Duration.ofMillis(500))
        .atMost(SOON)
        .until(() -> cluster.holders().equals(List.of("a", "a")));
    assertThat(a.repartitioner.resume(begun.id())).isInstanceOf(Answer.Done.class);
    awaitState(begun, PlanState.DONE);
    assertThat(a.repartitioner.pause(begun.id()))
        .isInstanceOfSatisfying(
            Answer.Refused.class,
            refused -> assertThat(refused.reason()).contains("is done and can't be paused"));
    assertThat(a.repartitioner.resume(begun.id())).isInstanceOf(Answer.Refused.class);
    assertThat(a.repartitioner.rate(begun.id(), 1)).isInstanceOf(Answer.Refused.class);
    assertThat(a.repartitioner.cancel(begun.id(), true)).isInstanceOf(Answer.Refused.class);
  }

  @Test
  void aCancelledPlanTakesBackWhatItHasMoved() {
    PlanRecord begun = halfDone();
    assertThat(a.repartitioner.cancel(begun.id(), false)).isInstanceOf(Answer.Done.class);
    awaitState(begun, PlanState.CANCELLED);
    assertThat(cluster.holders()).containsExactly("a", "a");
    assertThat(a.read(0)).isEqualTo(100);
    assertThat(a.read(1)).isEqualTo(101);
  }

  @Test
  void aCancelledPlanKeepsWhatItHasMovedWhenAskedTo() {
    PlanRecord begun = halfDone();
    List<String> half = cluster.holders();
    assertThat(a.repartitioner.cancel(begun.id(), true)).isInstanceOf(Answer.Done.class);
    awaitState(begun, PlanState.CANCELLED);
    assertThat(progress(begun).record().note()).isEqualTo("1 moves were kept");
    assertThat(cluster.holders()).isEqualTo(half);
  }

  @Test
  void aMoveThatIsCancelledLeavesOneCopyAndNothingElse() {
    PlanRecord begun = copying();

    b.repartitioner.cancel(begun.id(), false);

    awaitState(begun, PlanState.CANCELLED);
    assertThat(cluster.holders()).containsExactly("a", "a");
    await().atMost(SOON).until(() -> b.allocatedBytes() == 0);
  }

  @Test
  void aSourceWhoseDestinationDiesServesAlone() {
    copying();

    b.stop();

    a.write(0, 8);
    a.flush();
    awaitHolders("a", "a");
    assertThat(a.read(0)).isEqualTo(8);
  }

  @Test
  void aDestinationThatFillsUpKeepsNothing() {
    copying();

    b.freeBytes = 0;

    awaitHolders("a", "a");
    await().atMost(SOON).until(() -> b.allocatedBytes() == 0);
  }

  @Test
  void writesAndUnmapsDuringAMoveReachTheDestination() {
    PlanRecord begun = copying();
    a.unmap(0);
    a.write(40, 9);
    a.repartitioner.rate(begun.id(), 0);
    int last = 0;
    do {
      b.write(2, ++last);
      b.flush();
      assertThat(a.read(2)).isEqualTo(last);
    } while (!cluster.holders().equals(List.of("b", "b")));

    a.stop();

    assertThat(List.of(b.read(0), b.read(2), b.read(40))).containsExactly(0, last, 9);
  }

  @Test
  void aPlanThatNamesACloneMovesItsLineageAndOutlivesTheLineagesName() {
    Lineages lineages = new Lineages(zookeeper, InstantSource.system());
    SnapshotName snapshot = SnapshotName.parse("v:monday");
    lineages.finish(lineages.begin(List.of(snapshot), "", any -> {}), Labels.NONE);
    a.allHosted().get(0).gates().snapshotGate().refresh().join();
    a.write(0, 7);
    long allLayers = a.allocatedBytes();
    VolumeName clone = new VolumeName("clone");
    lineages.clone(snapshot, new VolumeSpec(clone, volume.fixed(), volume.live()));
    Plan plan = plan(new PlanRequest(Set.of(), Set.of(a.id), Rebalance.NONE, Set.of(clone)));
    lineages.delete(snapshot, (any, point) -> {});
    cluster.catalog.delete(volume.name());

    PlanRecord begun = begun(a, plan, 0);

    awaitState(begun, PlanState.DONE);
    assertThat(cluster.holders()).containsExactly("b", "b");
    assertThat(progress(begun).bytesMoved())
        .isEqualTo(allLayers)
        .isEqualTo(b.allocatedBytes())
        .isGreaterThan(2 * PARTITION);
    await().atMost(SOON).until(() -> a.allocatedBytes() == 0);
  }

  /** A slow plan whose destination has something of the first partition. */
  private PlanRecord copying() {
    PlanRecord begun = begun(a, plan(PlanRequest.removing(a.id)), SLOW);
    await()
        .atMost(SOON)
        .until(
            () -> {
              a.write(0, 7);
              return b.allocatedBytes() > 0;
            });
    return begun;
  }

  @Test
  void theWayBackOfACancelledPlanCanBeBrokenOffAsWell() {
    PlanRecord begun = halfDone();
    a.repartitioner.rate(begun.id(), SLOW);
    a.repartitioner.cancel(begun.id(), false);
    a.repartitioner.cancel(begun.id(), false);
    assertThat(progress(begun).record().state()).isEqualTo(PlanState.GOING_BACK);
    assertThat(a.repartitioner.cancel(begun.id(), true)).isInstanceOf(Answer.Done.class);
    assertThat(progress(begun).record().state()).isEqualTo(PlanState.CANCELLED);
    awaitHolders("b", "a");
  }

  /** A plan that has made one of its two moves, and finds no room for the other. */
  private PlanRecord halfDone() {
    PlanRecord begun = begun(a, plan(PlanRequest.removing(a.id)), SLOW);
    b.freeBytes = b.capacityBytes / 50 + PARTITION + PARTITION / 2;
    a.repartitioner.rate(begun.id(), 0);
    await().atMost(SOON).until(() -> progress(begun).movesMade() == 1);
    return begun;
  }

  @Test
  void aPlanThatIsDoneCanBeUndone() {
    PlanRecord begun = begun(a, plan(PlanRequest.removing(a.id)), 0);
    awaitState(begun, PlanState.DONE);
    Answer undone = b.repartitioner.undo(begun.id(), "olga");
    assertThat(undone).isInstanceOf(Answer.Done.class);
    PlanRecord back = ((Answer.Done) undone).record();
    awaitState(back, PlanState.DONE);
    assertThat(back.by()).isEqualTo("olga");
    assertThat(cluster.holders()).containsExactly("a", "a");
  }

  @Test
  void aPlanThatIsNotOverIsCancelledRatherThanUndone() {
    PlanRecord begun = begun(a, plan(PlanRequest.removing(a.id)), SLOW);
    assertThat(a.repartitioner.undo(begun.id(), "olga"))
        .isInstanceOfSatisfying(
            Answer.Refused.class,
            refused -> assertThat(refused.reason()).contains("repartition cancel " + begun.id()));
  }

  @Test
  void aVolumeHasOnePlanAtATime() {
    Plan plan = plan(PlanRequest.removing(a.id));
    PlanRecord begun = begun(a, plan, SLOW);
    awaitHolders("ba", "a");
    assertRefused(plan, "plan " + begun.id() + " (remove a) moves the same volumes");
  }

  @Test
  void unknownPlanIsReported() {
    assertThat(a.repartitioner.undo(77, "olga")).isInstanceOf(Answer.Unknown.class);
    assertThat(a.repartitioner.pause(77)).isInstanceOf(Answer.Unknown.class);
    assertThat(a.repartitioner.progress(77)).isEmpty();
  }

  @Test
  void aPlanThatWouldTakeTheReserveOfADiskIsNeitherMadeNorRun() {
    Plan plan = plan(PlanRequest.removing(a.id));
    b.freeBytes = b.capacityBytes / 50 + 2 * PARTITION - 1;
    assertRefused(plan, "server 'b' would get 512KiB and has room for");
    assertThat(a.repartitioner.plan(PlanRequest.removing(a.id)))
        .isInstanceOf(PlanResult.Refused.class);
    b.freeBytes++;
    begun(a, plan, SLOW);
  }

  @Test
  void aPlanThatIsOutOfDateIsNotRun() {
    Plan plan = plan(PlanRequest.removing(a.id));
    awaitState(begun(a, plan, 0), PlanState.DONE);
    assertRefused(plan, "isn't with a any more; make a new plan");
    cluster.catalog.delete(volume.name());
    assertRefused(plan, "there is no volume 'v'");
  }

  @Test
  void nothingIsSentToAServerThatIsGoneOrBeingEmptied() {
    Plan plan = plan(PlanRequest.removing(a.id));
    b.isDraining = true;
    assertRefused(plan, "sandrift server undrain b");
    b.isDraining = false;
    b.isSilent = true;
    assertRefused(plan, "server 'b' is not alive");
  }

  @Test
  void aPlanWithoutMovesIsNotRun() {
    assertRefused(new Plan("nothing", List.of(), 0, List.of()), "all is as it should be");
  }

  @Test
  void aPlanIsDoneWhenItsVolumeIsDeletedMeanwhile() {
    PlanRecord begun = begun(a, plan(PlanRequest.removing(a.id)), SLOW);
    awaitHolders("ba", "a");
    cluster.deleteVolume();
    awaitState(begun, PlanState.DONE);
  }

  @Test
  void reasonForABlockedMoveIsReported() {
    Plan plan = plan(PlanRequest.removing(a.id));
    PlanRecord begun = begun(a, plan, SLOW);
    b.freeBytes = 0;
    await()
        .atMost(SOON)
        .until(
            () ->
                progress(begun).reports().stream()
                    .anyMatch(
                        report ->
                            report.activity().contains("has no free space")
                                && report.activity().contains("of volume 'v'")));
    awaitHolders("a", "a");
    b.freeBytes = b.capacityBytes;
    a.repartitioner.rate(begun.id(), 0);
    awaitState(begun, PlanState.DONE);
  }

  @Test
  void aPlanWithAMoveThatCannotBeMadeComesToAnEndAndSaysWhy() {
    a.repartitioner.setMaxAttempts(2);
    PlanRecord begun = begun(a, plan(PlanRequest.removing(a.id)), SLOW);
    b.freeBytes = 0;
    awaitState(begun, PlanState.FAILED);
    assertThat(progress(begun).record().note())
        .contains("of volume 'v' can't move from a to b yet", "has no free space");
    a.write(0, 1);
    assertThat(a.repartitioner.cancel(begun.id(), false)).isInstanceOf(Answer.Refused.class);
  }

  @Test
  void plansAreMadeFromWhatServersHoldAndCanTake() {
    b.weight = 3;
    b.pressure = 0.5;
    b.capacityBytes = 1000;
    b.freeBytes = -5;
    b.isDraining = true;
    assertThat(a.repartitioner.clusterFacts().servers())
        .containsExactly(
            new ServerFacts(a.id, 1, 1L << 30, (1L << 30) - 2 * PARTITION, 0, false, "", Map.of()),
            new ServerFacts(b.id, 3, 1000, 0, 0.5, true, "", Map.of()));
    assertThat(a.repartitioner.clusterFacts().volumes().get(0).partitions())
        .allSatisfy(
            partition -> {
              assertThat(partition.owner()).isEqualTo(a.id);
              assertThat(partition.usedBytes()).isEqualTo(PARTITION);
            })
        .hasSize(2);
  }

  @Test
  void mapQueryReturnsTheRequestedVolumesPartitions() {
    assertThat(b.repartitioner.map(volume))
        .hasValueSatisfying(map -> assertThat(map.size()).isEqualTo(2));
    assertThat(b.repartitioner.load(volume)).containsOnlyKeys(0, 1);
    cluster.deleteVolume();
    cluster.maps.findOrPlace(
        LineageSpec.of(cluster.catalog.create(volume.spec()).volume()),
        () -> Collections.nCopies(2, PartitionState.first(List.of(b.id))));
    assertThat(b.repartitioner.map(volume)).as("another one of that name").isEmpty();
    assertThat(b.repartitioner.load(volume)).isEmpty();
  }

  // ---- Plans.

  private Plan plan(PlanRequest request) {
    PlanResult planning = a.repartitioner.plan(request);
    assertThat(planning).isInstanceOf(PlanResult.Planned.class);
    Plan plan = ((PlanResult.Planned) planning).plan();
    assertThat(plan.moves()).extracting(Move::to).containsOnly(new ServerId("b"));
    return plan;
  }

  private static PlanRecord begun(MovingCluster.Server at, Plan plan, long bytesPerSecond) {
    Answer answer = at.repartitioner.run(plan, bytesPerSecond, "test");
    assertThat(answer).isInstanceOf(Answer.Done.class);
    return ((Answer.Done) answer).record();
  }

  private void assertRefused(Plan plan, String reason) {
    assertThat(a.repartitioner.run(plan, 0, "test"))
        .isInstanceOfSatisfying(
            Answer.Refused.class, refused -> assertThat(refused.reason()).contains(reason));
  }

  private Progress progress(PlanRecord plan) {
    return b.repartitioner.progress(plan.id()).orElseThrow();
  }

  private void awaitState(PlanRecord plan, PlanState state) {
    await().atMost(SOON).until(() -> progress(plan).record().state() == state);
  }

  private void awaitHolders(String... holders) {
    await().atMost(SOON).until(cluster::holders, List.of(holders)::equals);
  }
}
