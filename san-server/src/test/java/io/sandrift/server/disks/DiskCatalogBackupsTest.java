package io.sandrift.server.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.ClusterIdentity;
import io.sandrift.server.recovery.SavedCatalog;
import io.sandrift.server.recovery.SavedZnode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskCatalogBackupsTest {
  private static final ServerId A = new ServerId("a");
  private static final UUID DATA = new UUID(1, 1);
  private static final ClusterIdentity CLUSTER = new ClusterIdentity(new UUID(2, 2), 1, 0);

  @TempDir private Path root;

  @Test
  void aSpareLacksTheSecretAndCountsAsOlderThanItsOriginal() throws IOException {
    save("d1", DATA, 5);

    SavedCatalog spare = DiskCatalogBackups.newest(root, DATA).orElseThrow();

    assertThat(spare.znodes()).containsOnlyKeys("/sandrift/volumes/db");
    assertThat(spare.counters().get(A)).isPositive();
    assertThat(spare.zxid()).isLessThan(5);
  }

  @Test
  void theNewestWholeSpareOfThisServerIsTaken() throws IOException {
    save("d1", DATA, 5);
    save("d2", DATA, 6);
    save("d3", new ServerId("b"), new UUID(9, 9), 7);
    Path damaged = save("d4", DATA, 8);
    byte[] bytes = Files.readAllBytes(damaged);
    bytes[bytes.length - 5] ^= 1;
    Files.write(damaged, bytes);

    assertThat(
            DiskCatalogBackups.newest(root, DATA)
                .orElseThrow()
                .znodes()
                .firstEntry()
                .getValue()
                .zxid())
        .isEqualTo(6);
  }

  @Test
  void aDiskThatNamesAFormerDataDirectoryDoesNotHideANewerSpare() throws IOException {
    save("d1", DATA, 5);
    save("d2", new UUID(9, 9), 6);

    assertThat(
            DiskCatalogBackups.newest(root, DATA)
                .orElseThrow()
                .znodes()
                .firstEntry()
                .getValue()
                .zxid())
        .isEqualTo(6);
  }

  private Path save(String disk, UUID dataId, long zxid) throws IOException {
    return save(disk, A, dataId, zxid);
  }

  private Path save(String disk, ServerId server, UUID dataId, long zxid) throws IOException {
    Path mount = root.resolve(disk);
    Files.createDirectories(DiskLabel.directory(mount));
    new DiskLabel(UUID.randomUUID(), CLUSTER.id(), server, dataId, null).write(mount);
    NavigableMap<String, SavedZnode> znodes = new TreeMap<>();
    for (String path : List.of("/sandrift/secret", "/sandrift/volumes/db")) {
      znodes.put(path, new SavedZnode(path, new byte[] {1}, zxid, 0));
    }
    return Files.write(
        DiskCatalogBackups.file(mount),
        DiskCatalogBackups.encode(
            new SavedCatalog(CLUSTER, zxid, 0, Map.of(), znodes, List.of()), A));
  }
}
