package io.sandrift.server.recovery.rebuild;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Longest;
import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.CatalogFile;
import io.sandrift.server.recovery.CatalogPaths;
import io.sandrift.server.recovery.ClusterIdentity;
import io.sandrift.server.recovery.SavedCatalog;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Saves, exchanges and recovers a catalog that is many times larger than ZooKeeper's requests. */
@Tag("S12")
@Tag("long")
class LargeCatalogTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  /** Their names alone take more than a megabyte. */
  private static final int DELETED = 30_000;

  private static final ServerId SERVER = new ServerId(Longest.name(0));

  private final CuratorFramework zookeeper =
      Ensemble.at(ENSEMBLE.connectString()).client(Duration.ofSeconds(30));

  @BeforeEach
  void fill() throws Exception {
    zookeeper.start();
    Znodes.makeParent(zookeeper, DeletionMarks.SERVERS + "/" + SERVER);
    Znodes.makeParent(zookeeper, ZnodeTree.DELETED.path());
    for (int made = 0; made < DELETED; made += 1000) {
      List<CuratorOp> marks = new ArrayList<>();
      for (int i = 0; i < 1000; i++) {
        marks.add(
            zookeeper
                .transactionOp()
                .create()
                .forPath(ZooKeeperVolumeCatalog.deletedPath(VolumeId.random()), new byte[0]));
      }
      Znodes.commit(zookeeper, marks);
    }
  }

  @AfterEach
  void close() {
    zookeeper.close();
  }

  @Test
  void aCatalogWithTheLargestZnodesIsRecovered(@TempDir Path directory) throws Exception {
    for (int i = 0; i < 5; i++) {
      byte[] largest = new byte[ZnodeTable.MAX_VALUE_BYTES];
      new Random(i).nextBytes(largest);
      zookeeper
          .create()
          .creatingParentsIfNeeded()
          .forPath(ZnodeTree.BACKUP_SCHEDULES.path() + "/" + Longest.name(i), largest);
    }
    SavedCatalog read = SavedCatalog.read(zookeeper);
    CatalogFile file = new CatalogFile(directory.resolve("catalog"));
    file.write(
        new SavedCatalog(
            new ClusterIdentity(new UUID(1, 2), 1, 0),
            read.zxid(),
            read.seenMillis(),
            Map.of(),
            read.znodes(),
            List.of()));
    SavedCatalogReports reports = new SavedCatalogReports(zookeeper);
    reports.put(new SavedCatalogReport(SERVER, true, 5, file.read()));
    Znodes.makeParent(zookeeper, CatalogPaths.OUTDATED);

    new CatalogWriter(zookeeper, CatalogPaths.CLUSTER)
        .write(
            RecoveryPlan.of(
                "old", reports.all(), SavedCatalog.NONE, Set.of(), Set.of(), Instant.EPOCH));

    SavedCatalog recovered = SavedCatalog.read(zookeeper);
    assertThat(recovered.beneath(ZnodeTree.DELETED.path()).size()).isEqualTo(DELETED);
    assertThat(recovered.beneath(ZnodeTree.BACKUP_SCHEDULES.path()))
        .hasSize(5)
        .allMatch(znode -> znode.zxid() > read.zxid())
        .allMatch(znode -> Arrays.equals(znode.data(), read.znodes().get(znode.path()).data()));
  }

  @Test
  void theMarksOfAllDeletedVolumesAreSwept() {
    DeletionMarks marks = new DeletionMarks(zookeeper, InstantSource.system());
    marks.confirm(SERVER, marks.latest());

    assertThat(marks.sweep(Set.of(SERVER), any -> false)).isEqualTo(DELETED);
    assertThat(marks.sweep(Set.of(SERVER), any -> false)).isZero();
  }
}
