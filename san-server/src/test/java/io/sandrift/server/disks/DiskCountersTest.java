package io.sandrift.server.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.disks.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("S12")
class DiskCountersTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final ServerId SELF = new ServerId("a");

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  @TempDir private Path data;
  @TempDir private Path mount;
  private DiskCounters counters;
  private byte[] backup;

  @BeforeEach
  void useTheDiskTwice() throws IOException {
    Files.createDirectory(DiskLabel.directory(mount));
    counters = new DiskCounters(zookeeper, SELF, data);
    // Counters never ask for the store or the ledger, unless their rounds are started.
    Disk disk = new Disk(1, null, null);
    counters.include(disk, mount);
    backup = Files.readAllBytes(DiskCounters.file(mount));
    counters.include(disk, mount);
    counters.exclude(disk);
  }

  @AfterEach
  void close() {
    counters.close();
  }

  @Test
  void aDiskThatWasLeftAloneIsCurrent() throws IOException {
    assertThat(counters.isOld(1, mount)).isFalse();
  }

  @Test
  void zooKeeperRecognisesARestoredDiskWithoutTheDataDirectory() throws IOException {
    Files.write(DiskCounters.file(mount), backup);
    Files.delete(data.resolve("disk-counters.json"));

    assertThat(counters.isOld(1, mount)).isTrue();
  }

  @Test
  void theDataDirectoryRecognisesARestoredDiskAfterARecovery() throws Exception {
    Files.write(DiskCounters.file(mount), backup);
    zookeeper.delete().deletingChildrenIfNeeded().forPath(ZnodeTree.DISK_COUNTERS.path());

    assertThat(counters.isOld(1, mount)).isTrue();
  }

  @Test
  void aDiskIsRefusedIfZooKeeperAndTheDataDirectoryWereRestoredWithoutIt() throws Exception {
    useTheDiskAndRestoreTheRest(2);

    assertThatThrownBy(() -> counters.requireCatalogIsCurrent(1, mount))
        .hasMessageContaining("restored without it");
  }

  @Test
  void aRefusedDiskIsOldOnceItsCounterIsDeleted() throws Exception {
    useTheDiskAndRestoreTheRest(2);
    Files.delete(DiskCounters.file(mount));

    counters.requireCatalogIsCurrent(1, mount);
    assertThat(counters.isOld(1, mount)).isTrue();
  }

  @Test
  void raisesThatNeverReachedZooKeeperRefuseNoDisk() throws Exception {
    for (int kill = 0; kill < 3; kill++) {
      useTheDiskAndRestoreTheRest(1);
    }

    assertThatCode(() -> counters.requireCatalogIsCurrent(1, mount)).doesNotThrowAnyException();
  }

  @Test
  void aRecoveryOfTheCatalogRefusesNoDisk() throws Exception {
    useTheDiskAndRestoreTheRest(2);
    zookeeper.delete().deletingChildrenIfNeeded().forPath(ZnodeTree.DISK_COUNTERS.path());

    assertThatCode(() -> counters.requireCatalogIsCurrent(1, mount)).doesNotThrowAnyException();
  }

  private void useTheDiskAndRestoreTheRest(int raises) throws Exception {
    String znode = ZnodeTree.DISK_COUNTERS.path() + "/" + SELF;
    Path ownCopy = data.resolve("disk-counters.json");
    byte[] inZooKeeper = zookeeper.getData().forPath(znode);
    byte[] inDataDirectory = Files.readAllBytes(ownCopy);
    Disk disk = new Disk(1, null, null);
    for (int i = 0; i < raises; i++) {
      counters.include(disk, mount);
    }
    counters.exclude(disk);
    zookeeper.setData().forPath(znode, inZooKeeper);
    Files.write(ownCopy, inDataDirectory);
  }

  @Test
  void aDiskThatNobodyCanConfirmIsOld() throws Exception {
    zookeeper.delete().deletingChildrenIfNeeded().forPath(ZnodeTree.DISK_COUNTERS.path());
    Files.delete(data.resolve("disk-counters.json"));
    try (DiskRegistry registry = new DiskRegistry(zookeeper, SELF, () -> {})) {
      registry.change(list -> list.with(new UUID(1, 1), "d1", mount));
      counters.distrustUnknown(registry);
    }

    assertThat(counters.isOld(1, mount)).isTrue();
  }
}
