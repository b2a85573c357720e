package io.sandrift.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.disks.OneDisk;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.StoreOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeStatusTest {

  @TempDir Path directory;

  private static Disks only(ExtentStore store) {
    // The status never asks the ledger.
    return OneDisk.of(new ServerId("a"), new Disk(Disk.FIRST, store, null));
  }

  @Test
  void aFullDiskIsAWarningAndNoObstacle() throws Exception {
    try (ExtentStore store = ExtentStore.open(directory, new StoreOptions(0, 1L << 60, 2))) {
      NodeStatus status =
          new NodeStatus(
              only(store),
              () -> 0,
              () -> 0,
              Optional::empty,
              Optional::empty,
              List::of,
              Optional::empty);
      assertThat(status.warnings()).singleElement().asString().startsWith("the disk is full");
      assertThat(status.obstacles()).containsExactly("the server is still starting");
    }
  }

  @Test
  void anIdleStoreWhoseFilesCannotBeOpenedIsAnObstacle() throws Exception {
    try (ExtentStore store = ExtentStore.open(directory, new StoreOptions(0, 0, 2))) {
      Files.delete(directory.resolve("store.json"));
      assertThat(
              new NodeStatus(
                      only(store),
                      () -> 0,
                      () -> 0,
                      Optional::empty,
                      Optional::empty,
                      List::of,
                      Optional::empty)
                  .obstacles())
          .anySatisfy(obstacle -> assertThat(obstacle).contains("file system has failed"));
    }
  }

  @Test
  void aDiskWithRoomIsNoObstacle() throws Exception {
    try (ExtentStore store = ExtentStore.open(directory, new StoreOptions(0, 0, 2))) {
      assertThat(
              new NodeStatus(
                      only(store),
                      () -> 0,
                      () -> 0,
                      Optional::empty,
                      Optional::empty,
                      List::of,
                      Optional::empty)
                  .obstacles())
          .containsExactly("the server is still starting");
    }
  }
}
