package io.sandrift.server.disks;

import static io.sandrift.server.disks.DiskServer.PARTITIONS;
import static io.sandrift.server.disks.DiskServer.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.hosting.HostingServer;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.catalog.Volume;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The commands, with the background work that carries them out. */
@Tag("S12")
@Tag("gate")
class DiskServiceTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  @TempDir private Path directory;
  private DiskServer server;
  private Volume volume;
  private Path mount;

  @BeforeEach
  void drainTheDataDirectoryToADisk() throws Exception {
    HostingServer.Cluster cluster = DiskServer.cluster("a");
    volume = DiskServer.createVolume(zookeeper, cluster);
    server = new DiskServer("a", directory, zookeeper, cluster);
    assertThat(server.write(volume, PARTITIONS)).isEqualTo(IoStatus.OK);
    server.service.start();
    mount = server.addDisk("d1");
    server.service.drain(DiskList.DATA_DIRECTORY);
    awaitState(DiskList.DATA_DIRECTORY, DiskView.State.DRAINED);
  }

  @AfterEach
  void stop() throws Exception {
    server.close();
  }

  @Test
  void theLastDiskThatTakesCopiesIsNotRemoved() {
    assertThatThrownBy(() -> server.service.remove("d1", true))
        .isInstanceOf(DiskRefusal.class)
        .hasMessageContaining("no other disk");
  }

  @Test
  void aRemovedDiskIsErasedOnceItsCopiesHaveLeft() {
    server.service.undrain(DiskList.DATA_DIRECTORY, false);

    server.service.remove("d1", false);

    await().atMost(SOON).until(() -> !server.service.has("d1"));
    assertThat(mount).isEmptyDirectory();
    server.assertHas(volume, PARTITIONS);
  }

  @Test
  void aMissingDiskWithAnOnlyCopyIsGivenUpOnlyWithConsent() throws Exception {
    Files.delete(DiskLabel.file(mount));
    awaitState("d1", DiskView.State.MISSING);

    assertThatThrownBy(() -> server.service.remove("d1", false))
        .isInstanceOf(DiskRefusal.class)
        .hasMessageContaining("--accept-loss");
    assertThat(server.service.remove("d1", true)).containsExactly(volume.name());
    await().atMost(SOON).until(() -> !server.service.has("d1"));
    assertThat(AddedDisk.storeOf(mount)).isNotEmptyDirectory();
  }

  private void awaitState(String disk, DiskView.State state) {
    await()
        .atMost(SOON)
        .untilAsserted(
            () ->
                assertThat(server.status(disk).state())
                    .as("%s", server.status(disk))
                    .isEqualTo(OpenEnum.of(state)));
  }
}
