package io.sandrift.server.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.LineageMembers;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.lineage.LineageCopies;
import io.sandrift.volume.lineage.LineageCopy;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Each run takes up the files of version 0.2.0, and then writes them as that version did. */
@Tag("S11")
class LegacyLineageMigrationTest {

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  private final CatalogCache catalogCache = new CatalogCache(zookeeper);

  @TempDir private Path directory;
  private final AtomicLong seconds = new AtomicLong();
  private final InstantSource clock = () -> Instant.ofEpochSecond(seconds.addAndGet(10));
  private final VolumeCatalog catalog = new ZooKeeperVolumeCatalog(zookeeper, clock);
  private final Lineages lineages = new Lineages(zookeeper, clock);
  private Volume db;
  private byte[] backup;

  @AfterEach
  void closeCache() {
    catalogCache.close();
  }

  @BeforeEach
  void backUpAVolumeWithASnapshot() throws Exception {
    catalogCache.start();
    db = catalog.create(spec("db")).volume();
    new PartitionMaps(zookeeper)
        .findOrPlace(
            LineageSpec.of(db), () -> List.of(PartitionState.first(List.of(new ServerId("a")))));
    take("old");
    backup = zookeeper.getData().forPath(LineageMembers.path(db.id()));
  }

  @Test
  void aServerThatMissedManyChangesTakesThemUp() {
    run("a");
    delete("old");
    churn();
    take("new");
    run("a");
    assertThat(snapshots()).containsExactly("new");
  }

  @Test
  void theNewestCopyWinsWhicheverServerStartsFirst() throws Exception {
    take("new");
    run("a");
    delete("old");
    run("b");
    restoreZooKeeper();
    run("a");
    run("b");
    run("a");
    assertThat(snapshots()).containsExactly("new");
  }

  @Test
  void aFileStaysUntilTheWholeCatalogIsSaved() {
    run("a");

    files("a").migrate(clone -> {}, () -> false);
    assertThat(file()).exists();

    files("a").migrate(clone -> {}, () -> true);
    assertThat(file()).doesNotExist();
  }

  @Test
  void aDivergedLineageIsRefusedUntilTheCopyIsGivenUp() throws Exception {
    take("new");
    delete("old");
    run("a");
    restoreZooKeeper();
    take("other");
    assertThatThrownBy(() -> run("a")).hasMessageContainingAll("delete db:old", file().toString());
    delete("old");
    churn();
    assertThatThrownBy(() -> run("a")).hasMessageContaining("restored ZooKeeper");
    Files.delete(file());
    run("a");
  }

  @Test
  void aCloneWhoseNameIsTakenComesBackUnderAnother() throws Exception {
    Volume clone = lineages.clone(SnapshotName.parse("db:old"), spec("test")).volume();
    run("a");
    zookeeper
        .delete()
        .deletingChildrenIfNeeded()
        .forPath(ZooKeeperVolumeCatalog.path(clone.name()));
    catalog.create(spec("test"));
    restoreZooKeeper();
    run("a");
    assertThat(catalogCache.volume(clone.id()).orElseThrow().name().value()).startsWith("test-");
  }

  @Test
  void aDamagedCopyIsNeverPutBack() throws Exception {
    take("new");
    run("a");
    Files.writeString(file(), Files.readString(file()).replace("new", "now"));
    restoreZooKeeper();
    run("a");
    assertThat(snapshots()).containsExactly("old");
  }

  @Test
  void aDeletedVolumeThatIsListedAgainIsRefused() throws Exception {
    new LegacyLineageFiles(directory.resolve("a")).write(db.id(), LegacyLineageFiles.Kept.DELETED);

    assertThatThrownBy(() -> run("a")).hasMessageContaining("repeat 'sandrift volume delete'");
  }

  private void run(String server) {
    LegacyLineageMigration files = files(server);
    files.migrate(clone -> {}, () -> true);
    files.requireNoObstacle(db.id());
    catalogCache.catchUp();
    LineageCopy copy = new LineageCopies(zookeeper, catalog, catalogCache::volumesOf).read(db.id());
    try {
      new LegacyLineageFiles(directory.resolve(server))
          .write(
              db.id(),
              new LegacyLineageFiles.Kept(
                  LegacyLineageFiles.State.AGREED, copy.lineage().version(), 0, copy.encode()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private LegacyLineageMigration files(String server) {
    catalogCache.catchUp();
    return new LegacyLineageMigration(
        directory.resolve(server), zookeeper, catalog, catalogCache, clock);
  }

  private void restoreZooKeeper() throws Exception {
    zookeeper.delete().forPath(LineageMembers.path(db.id()));
    zookeeper.create().forPath(LineageMembers.path(db.id()), backup);
  }

  /** More transactions than a lineage remembers. */
  private void churn() {
    for (int i = 0; i < 11; i++) {
      take("brief");
      delete("brief");
    }
  }

  private void take(String name) {
    lineages.finish(
        lineages.begin(List.of(new SnapshotName(db.name(), name)), "", any -> {}), Labels.NONE);
  }

  private void delete(String name) {
    lineages.delete(new SnapshotName(db.name(), name), (any, point) -> {});
  }

  private Stream<String> snapshots() {
    return lineages.read(db.id()).snapshotsOf(db.id()).stream().map(SnapshotPoint::name);
  }

  private Path file() {
    return new LegacyLineageFiles(directory.resolve("a")).path(db.id());
  }

  private static VolumeSpec spec(String name) {
    return VolumeProperties.read(
        new VolumeName(name),
        JsonNodeFactory.instance.objectNode().put("sizeBytes", 1 << 20).put("partitions", 1));
  }
}
