package io.sandrift.server.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.store.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NewDisksTest {
  private static final UUID CLUSTER = new UUID(1, 1);
  private static final ServerId SELF = new ServerId("a");

  @TempDir private Path root;
  private Path mount;
  private NewDisks disks;

  @BeforeEach
  void makeAMountPoint() throws IOException {
    mount = Files.createDirectory(root.resolve("d1"));
    disks = of(CLUSTER, SELF);
  }

  private NewDisks of(UUID cluster, ServerId server) {
    return new NewDisks(
        new DiskSetup(
            cluster,
            server,
            new UUID(2, 2),
            root,
            root,
            root,
            StoreOptions.DEFAULT,
            Duration.ZERO,
            () -> false,
            () -> {}));
  }

  private boolean check(Path path) throws IOException {
    return disks.check(path, DiskList.ONLY_DATA_DIRECTORY, List.of(), true);
  }

  @Test
  void aDirectoryThatIsNoMountPointIsRefusedAndUntouched() {
    assertThatThrownBy(() -> disks.check(mount, DiskList.ONLY_DATA_DIRECTORY, List.of(), false))
        .hasMessageContaining("is not a mount point");
    assertThat(mount).isEmptyDirectory();
  }

  @Test
  void aPathOutsideTheRootIsRefused() {
    assertThatThrownBy(() -> check(mount.resolve("deeper"))).hasMessageContaining("store.disks");
  }

  @Test
  void aDiskWithFilesIsRefused() throws IOException {
    Files.createFile(mount.resolve("photos"));

    assertThatThrownBy(() -> check(mount)).hasMessageContaining("is not empty: it has photos");
  }

  @Test
  void anotherClustersDiskIsRefused() throws Exception {
    of(new UUID(9, 9), SELF).label(mount);

    assertThatThrownBy(() -> check(mount)).hasMessageContaining("another cluster");
  }

  @Test
  void anotherServersDiskIsRefused() throws Exception {
    of(CLUSTER, new ServerId("b")).label(mount);

    assertThatThrownBy(() -> check(mount)).hasMessageContaining("a disk of server b");
  }

  @Test
  void anAdditionThatWasCutShortCanBeRepeated() throws Exception {
    disks.label(mount);

    assertThat(check(mount)).isTrue();
  }

  @Test
  void aDiskWithDataIsNotLabelledAgain() throws Exception {
    disks.label(mount);
    Files.createFile(AddedDisk.storeOf(mount).resolve("extents-1024k-0"));

    assertThatThrownBy(() -> check(mount)).hasMessageContaining("has its data");
  }

  @Test
  void aDataDirectoryWhoseFileSystemIsNotMountedIsNotTakenForLost() throws Exception {
    Path unmounted = Files.createDirectory(root.resolve("data"));
    DiskLabel label =
        new DiskLabel(UUID.randomUUID(), CLUSTER, SELF, new UUID(2, 2), unmounted.toString());

    assertThat(label.lacksDataMount(unmounted.resolve("sandrift"))).isTrue();
    assertThat(disks.label(mount).lacksDataMount(root.resolve("new"))).isFalse();
  }

  @Test
  void anErasedDiskIsEmpty() throws Exception {
    NewDisks.erase(mount, disks.label(mount).id());

    assertThat(mount).isEmptyDirectory();
  }

  @Test
  void anErasureSparesAnotherDiskAtTheSamePath() throws Exception {
    DiskLabel other = disks.label(mount);

    NewDisks.erase(mount, UUID.randomUUID());

    assertThat(DiskLabel.read(mount)).contains(other);
    assertThat(AddedDisk.storeOf(mount)).isNotEmptyDirectory();
  }

  @Test
  void aListedDiskIsSkipped() throws Exception {
    DiskList list = DiskList.ONLY_DATA_DIRECTORY.with(disks.label(mount).id(), "d1", mount);

    assertThat(disks.check(mount, list, List.of(), true)).isFalse();
  }
}
