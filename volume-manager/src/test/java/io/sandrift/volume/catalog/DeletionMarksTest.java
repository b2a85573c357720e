package io.sandrift.volume.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the marks that deleted volumes leave in a real ZooKeeper, and how long they stay. */
@Timeout(120)
class DeletionMarksTest {

  private static final ServerId ALPHA = new ServerId("alpha");
  private static final ServerId BETA = new ServerId("beta");
  private static final Set<ServerId> BOTH = Set.of(ALPHA, BETA);

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private CuratorFramework zookeeper;
  private ZooKeeperVolumeCatalog catalog;
  private DeletionMarks marks;
  private Duration later = Duration.ZERO;

  @BeforeEach
  void start() throws Exception {
    zookeeper = Ensemble.at(ENSEMBLE.connectString()).client(Duration.ofSeconds(20));
    zookeeper.start();
    catalog = new ZooKeeperVolumeCatalog(zookeeper, Instant::now);
    marks = new DeletionMarks(zookeeper, () -> Instant.now().plus(later));
    for (ServerId each : BOTH) {
      zookeeper.create().creatingParentsIfNeeded().forPath(DeletionMarks.SERVERS + "/" + each);
    }
  }

  @AfterEach
  void stop() throws Exception {
    catalog.close();
    zookeeper.close();
  }

  @Test
  void aMarkGoesOnceEveryServerHasFreedTheVolume() {
    VolumeId gone = deleted("a", ALPHA);
    marks.confirm(ALPHA, marks.latest());
    assertThat(sweep(BOTH)).isOne();
    assertThat(catalog.isDeleted(gone)).isTrue();
    marks.confirm(BETA, marks.latest());
    assertThat(sweep(BOTH)).isZero();
    assertThat(catalog.isDeleted(gone)).isFalse();
  }

  @Test
  void onlyAVolumeThatIsKnownToBeDeletedIsMarkedAgain() {
    VolumeId gone = deleted("a", ALPHA);
    VolumeId unknown = VolumeId.random();
    BOTH.forEach(server -> marks.confirm(server, marks.latest()));
    assertThat(sweep(BOTH)).isZero();

    marks.renew(Set.of(gone, unknown), BETA);

    assertThat(marks.deletedAmong(Set.of(gone, unknown))).containsExactly(gone);
  }

  @Test
  void aConfirmationFromBeforeADeletionDoesNotCoverIt() {
    deleted("a", ALPHA);
    long before = marks.latest();
    VolumeId gone = deleted("b", ALPHA);
    marks.confirm(ALPHA, before);
    marks.confirm(BETA, before);
    assertThat(sweep(BOTH)).isOne();
    assertThat(catalog.isDeleted(gone)).isTrue();
  }

  @Test
  void aServerThatHadPartitionsIsWaitedForHoweverLongItIsDown() {
    VolumeId gone = deleted("a", BETA);
    marks.confirm(ALPHA, marks.latest());
    later = Duration.ofDays(3650);
    assertThat(sweep(Set.of(ALPHA))).isOne();
    assertThat(catalog.isDeleted(gone)).isTrue();
  }

  @Test
  void anAbsentServerWithoutPartitionsIsWaitedForAMonth() {
    deleted("a", ALPHA);
    marks.confirm(ALPHA, marks.latest());
    later = DeletionMarks.ORPHAN_RETENTION.minusHours(1);
    assertThat(sweep(Set.of(ALPHA))).isOne();
    later = DeletionMarks.ORPHAN_RETENTION.plusHours(1);
    assertThat(sweep(Set.of(ALPHA))).isZero();
  }

  @Test
  void aRemovedServerIsNotWaitedFor() {
    deleted("a", ALPHA);
    marks.confirm(ALPHA, marks.latest());
    marks.sweep(Set.of(ALPHA), BETA::equals);
    assertThat(marks.sweep(Set.of(ALPHA), BETA::equals)).isZero();
  }

  @Test
  void otherZnodesUnderTheVolumesIdAreDeletedWithTheMark() throws Exception {
    VolumeId gone = deleted("a", ALPHA);
    zookeeper.create().creatingParentsIfNeeded().forPath("/sandrift/access/" + gone);
    zookeeper.create().creatingParentsIfNeeded().forPath("/sandrift/nexuses/" + gone + "/one");
    confirmAll();
    assertThat(sweep(BOTH)).isZero();
    assertThat(zookeeper.getChildren().forPath("/sandrift/access")).isEmpty();
    assertThat(zookeeper.getChildren().forPath("/sandrift/nexuses")).isEmpty();
  }

  @Test
  void aConfirmationCopiedFromAnotherEnsembleIsIgnored() {
    deleted("a", ALPHA);
    marks.confirm(ALPHA, Long.MAX_VALUE);
    marks.confirm(BETA, marks.latest());
    assertThat(sweep(BOTH)).isOne();
  }

  /** Earlier versions left this many marks behind, and named no servers in them. */
  @Test
  @Tag("long")
  void moreMarksThanOneAnswerOfZooKeeperHoldsAreRemoved() throws Exception {
    VolumeId one = deleted("a", ALPHA);
    for (int i = 0; i < 27; i++) {
      List<CuratorOp> some = new ArrayList<>();
      for (int j = 0; j < 1000; j++) {
        some.add(
            zookeeper
                .transactionOp()
                .create()
                .forPath(DeletionMarks.path(VolumeId.random()), new byte[0]));
      }
      zookeeper.transaction().forOperations(some);
    }
    assertThat(marks.deletedAmong(Set.of(one, VolumeId.random()))).containsExactly(one);
    confirmAll();
    assertThat(sweep(BOTH)).isZero();
    assertThat(zookeeper.getChildren().forPath(DeletionMarks.MARKS)).isEmpty();
  }

  private void confirmAll() {
    BOTH.forEach(each -> marks.confirm(each, marks.latest()));
  }

  /** Sweeps twice, because no mark is removed the first time that it is seen. */
  private int sweep(Set<ServerId> present) {
    marks.sweep(present, id -> false);
    return marks.sweep(present, id -> false);
  }

  private VolumeId deleted(String name, ServerId owner) {
    Volume volume = catalog.create(VolumeSpec.of(new VolumeName(name), 1 << 20)).volume();
    new PartitionMaps(zookeeper)
        .findOrPlace(
            LineageSpec.of(volume),
            () ->
                Collections.nCopies(
                    volume.fixed().partitions(), PartitionState.first(List.of(owner))));
    catalog.delete(volume.name());
    return volume.id();
  }
}
