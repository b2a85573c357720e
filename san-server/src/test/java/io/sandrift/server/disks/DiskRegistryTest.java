package io.sandrift.server.disks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.SavedCatalog;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Locations;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("S12")
class DiskRegistryTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final ServerId SELF = new ServerId("a");
  private static final VolumeId ID = new VolumeId(new UUID(1, 1));

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  private DiskRegistry registry;

  @BeforeEach
  void addTwoDisks() {
    registry = new DiskRegistry(zookeeper, SELF, () -> {});
    for (String name : List.of("d1", "d2")) {
      registry.change(list -> list.with(UUID.randomUUID(), name, Path.of(name)));
    }
  }

  @AfterEach
  void close() {
    registry.close();
  }

  @Test
  void locationsWithoutAMoveNumberAreRead() throws Exception {
    zookeeper
        .create()
        .creatingParentsIfNeeded()
        .forPath(
            ZnodeTree.HOMES.path() + "/" + SELF + "/" + ID,
            "{\"format\":1,\"disks\":[2,1]}".getBytes(UTF_8));

    try (DiskRegistry reopened = new DiskRegistry(zookeeper, SELF, () -> {})) {
      assertThat(reopened.find(ID).orElseThrow().toList()).containsExactly(2, 1);
      assertThat(reopened.find(ID).orElseThrow().lastMove()).isZero();
    }
  }

  /** Without a location, it would stay in its in-sync set, get an empty one, and read as zeros. */
  @Test
  void aPartitionThatLeftInADroppedHistoryKeepsItsRecordedLocation() throws Exception {
    SavedCatalog own = savedWith(Locations.of(List.of(2, Locations.NONE), 2));
    registry.save(ID, Locations.of(List.of(1, 1), 0));

    registry.restoreFrom(own, any -> true);

    assertThat(registry.find(ID).orElseThrow().toList()).containsExactly(2, 1);
  }

  @Test
  void suchAPartitionWithoutARecordIsInTheDataDirectory() throws Exception {
    SavedCatalog own = savedWith(Locations.of(List.of(2, Locations.NONE), 2));
    registry.delete(ID);

    registry.restoreFrom(own, any -> true);

    assertThat(registry.find(ID).orElseThrow().toList()).containsExactly(2, Disk.FIRST);
  }

  @Test
  void anOlderSavedCatalogChangesNoLocation() throws Exception {
    SavedCatalog own = savedWith(Locations.of(List.of(1, 1), 1));
    registry.save(ID, Locations.of(List.of(2, 2), 2));

    registry.restoreFrom(own, any -> true);

    assertThat(registry.find(ID).orElseThrow().toList()).containsExactly(2, 2);
  }

  private SavedCatalog savedWith(Locations locations) {
    registry.save(ID, locations);
    return SavedCatalog.read(zookeeper);
  }
}
