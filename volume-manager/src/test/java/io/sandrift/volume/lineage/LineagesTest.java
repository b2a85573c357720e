package io.sandrift.volume.lineage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.LineageMembers;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.lineage.LineageException.Reason;
import io.sandrift.volume.partition.FaultInjectingZooKeeper;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class LineagesTest extends WithLineages {

  @Test
  void aCutIsReadAsItWasWritten() throws Exception {
    PendingSnapshots taking = lineages.begin(List.of(MONDAY), "1h", any -> {});
    assertThat(lineages.all()).isEqualTo(taking.lineages());
    assertThat(lineage().points())
        .containsExactly(
            new SnapshotPoint(
                1,
                0,
                db.id(),
                "monday",
                now,
                1 << 20,
                SnapshotPoint.State.TAKING,
                false,
                "1h",
                session()));
  }

  @Test
  void aSingleCutCoversAVolumeItsCloneAndAnUnrelatedVolume() {
    take("db:monday");
    List<Volume> volumes = List.of(db, cloned("test"), placed("log"));
    take("db:x", "test:x", "log:x");
    assertThat(volumes)
        .allMatch(volume -> lineages.read(volume.lineage()).snapshot(volume.id(), "x").isPresent());
  }

  @Test
  void aCutThatOneVolumeRefusesBeginsNowhere() {
    Volume log = placed("log");
    take("db:monday");
    assertRefused(Reason.EXISTS, "db:monday", () -> begin("log:monday", "db:monday"));
    assertThat(lineages.read(log.id())).isEqualTo(Lineage.plain(log.id()));
  }

  @Test
  void aCutKeepsOtherCutsAndRollbacksWaiting() {
    take("db:monday");
    begin("db:x");
    assertRefused(Reason.BUSY, "being taken", () -> begin("db:y"));
    assertRefused(Reason.BUSY, "being taken", () -> lineages.rollback(MONDAY, any -> {}));
  }

  @Test
  void aRollbackFailsIfItsPreconditionEndsJustBeforeTheCommit() throws Exception {
    take("db:monday");
    Lineage before = lineages.read(db.lineage());
    String path = zookeeper.create().forPath(Ensemble.ROOT + "/owner");
    CuratorOp exists = zookeeper.transactionOp().check().forPath(path);
    CuratorOp ending = zookeeper.transactionOp().delete().forPath(path);
    Precondition isOwned =
        () -> {
          if (Znodes.find(zookeeper, path).isEmpty()) {
            throw new LineageException(Reason.REFUSED, "it has no owner");
          }
          Znodes.withZooKeeper("end it", () -> zookeeper.transaction().forOperations(ending));
          return List.of(exists);
        };

    assertRefused(
        Reason.REFUSED, "no owner", () -> lineages.rollbackStandby(MONDAY, any -> {}, isOwned));

    assertThat(lineages.read(db.lineage())).isEqualTo(before);
  }

  @Test
  void aCutThatHasLostAVolumeIsFinishedNowhere() {
    Volume log = placed("log");
    PendingSnapshots taking = begin("db:x", "log:x");
    catalog.delete(log.name());
    assertRefused(Reason.BUSY, "abandoned", () -> lineages.finish(taking, Labels.NONE));
    lineages.abandon(taking);
    assertThat(lineages.all()).singleElement().matches(left -> left.points().isEmpty());
  }

  @Test
  void abandoningLeavesAFinishedCutAndTheNextOneAlone() {
    PendingSnapshots first = begin("db:x");
    lineages.finish(first, Labels.NONE);
    begin("db:y");
    lineages.abandon(first);
    assertThat(lineage().points()).hasSize(2);
  }

  @Test
  void aDeadCoordinatorsPointGoesAndItsNumberIsNotUsedAgain() {
    begin("db:x");
    lineages.removeOrphans(Set.of());
    take("db:x");
    assertThat(lineage().points()).extracting(SnapshotPoint::number).containsExactly(2L);
  }

  @Test
  void aLivingCoordinatorsPointStaysUntilTheLimit() throws Exception {
    begin("db:x");
    now = now.plus(Cuts.TIMEOUT);
    lineages.removeOrphans(Set.of(session()));
    assertThat(lineage().points()).hasSize(1);
    now = now.plusSeconds(1);
    lineages.removeOrphans(Set.of(session()));
    assertThat(lineage().points()).isEmpty();
  }

  @Test
  void thereIsNoSnapshotBeforeTheVolumeIsPlaced() {
    catalog.create(VolumeSpec.of(new VolumeName("new"), 1 << 20));
    assertRefused(Reason.REFUSED, "repeat", () -> begin("new:x"));
  }

  @Test
  void aPublishedSnapshotIsDeletedOnlyOnceUnpublished() {
    take("db:monday");
    lineages.publish(MONDAY, true);
    assertRefused(Reason.REFUSED, "unpublish", () -> lineages.delete(MONDAY, (any, point) -> {}));
    lineages.publish(MONDAY, false);
    assertThat(lineages.delete(MONDAY, (any, point) -> {}).points()).isEmpty();
  }

  @Test
  void aRollbackEndsTheOldViewAndKeepsLaterSnapshots() {
    take("db:monday");
    take("db:tuesday");
    Map<Long, View> views = lineages.rollback(MONDAY, any -> {}).views();
    assertThat(views)
        .containsOnlyKeys(1L, 2L, 3L)
        .containsEntry(3L, new View(3, 3, View.NOW, views.get(1L)));
  }

  @Test
  void changesWhoseAnswersAreLostHappenOnceAndSucceed() {
    try (FaultInjectingZooKeeper client = meddled()) {
      PendingSnapshots taking = at(client.losingAnAnswer()).begin(List.of(MONDAY), "", any -> {});
      at(client.losingAnAnswer()).finish(taking, Labels.NONE);
      at(client.losingAnAnswer()).rollback(MONDAY, any -> {});
      assertThat(at(client.losingAnAnswer()).clone(MONDAY, spec("test")).created()).isTrue();
      at(client.losingAnAnswer()).delete(MONDAY, (any, point) -> {});
    }
    assertThat(lineage().number()).isEqualTo(3);
  }

  @Test
  void anEqualChangeByAnotherClientIsNotMistakenForOurOwn() {
    take("db:monday");
    try (FaultInjectingZooKeeper client = meddled()) {
      Lineages late = at(client.overtakenBy(() -> lineages.delete(MONDAY, (any, point) -> {})));
      assertRefused(Reason.NOT_FOUND, "db:monday", () -> late.delete(MONDAY, (any, point) -> {}));
    }
  }

  @Test
  void branchesAndPointsAreCountedDespiteGapsInTheirNumbers() {
    now = now.plusSeconds(1000);
    take("db:monday");
    cloned("test");
    lineages.delete(MONDAY, (any, point) -> {});
    assertThat(lineage().made()).isEqualTo(3);
  }

  @Test
  void aNewerFormatIsRefused() throws Exception {
    take("db:monday");
    zookeeper
        .setData()
        .forPath(LineageMembers.path(db.id()), "{\"format\":2}".getBytes(StandardCharsets.UTF_8));
    assertThatThrownBy(this::lineage).hasMessageStartingWith("a lineage has format 2");
    assertThatThrownBy(() -> catalog.delete(db.name())).hasMessageContaining("format 2");
  }

  @Test
  void aTransactionTooLargeForZooKeeperIsNotSent() throws Exception {
    List<CuratorOp> large =
        List.of(zookeeper.transactionOp().create().forPath("/sandrift/large", new byte[1 << 20]));
    assertThatThrownBy(() -> Znodes.commit(zookeeper, large))
        .hasMessageContaining("name fewer volumes");
  }

  private long session() throws Exception {
    return zookeeper.getZookeeperClient().getZooKeeper().getSessionId();
  }
}
