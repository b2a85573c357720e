package io.sandrift.volume.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class MapMigrationTest extends WithZooKeeper {

  /** As release 0.7 stores a map of two partitions without replicas. */
  private static final String OLD_MAP =
      """
      {"format":1,"volume":"%s","servers":["a","b"],"entries":[[1,[0],[0]],[4,[1],[1]]]}\
      """;

  private Volume volume;

  @BeforeEach
  void storeOldMap() throws Exception {
    volume = withOldMap("demo");
  }

  @Test
  void theMapIsTheSameAfterwardsAndItsVersionsCountOn() throws Exception {
    change(volume, OLD_MAP.formatted(volume.id()));

    MapMigration.run(zookeeper);

    assertThat(mapOf(volume))
        .isEqualTo(new PartitionMap(volume.id(), 1, List.of(at(1, A), at(4, B))));
    assertThat(moveToB(volume, 0).version()).isEqualTo(2);
  }

  @Test
  void aFollowerThatHasReadNothingYetWritesAMigratedMap() throws Exception {
    change(volume, OLD_MAP.formatted(volume.id()));
    MapMigration.run(zookeeper);
    PartitionMapFollower follower = maps.follower(volume.name(), mapOf(volume), map -> {});

    new PartitionStateWriter(zookeeper, Runnable::run).change(follower, 0, at(2, B)).get();

    assertThat(mapOf(volume))
        .isEqualTo(new PartitionMap(volume.id(), 2, List.of(at(2, B), at(4, B))));
  }

  @Test
  void itLeavesThePointerThatRelease08Reads() throws Exception {
    MapMigration.run(zookeeper);

    assertThat(zookeeper.getData().forPath(PartitionMaps.path(volume.name())))
        .asString()
        .isEqualTo("{\"format\":2,\"map\":\"" + volume.id() + "\"}");
  }

  @Test
  void aDamagedMapHoldsUpNoOther() throws Exception {
    change(withOldMap("bad"), "?");

    MapMigration.run(zookeeper);

    assertThat(migrated()).containsExactly(volume.id());
  }

  @Test
  void aVolumeWhoseMapHasNotMigratedIsNotPlacedAnew() {
    assertThatThrownBy(() -> maps.findOrPlace(LineageSpec.of(volume), List::of))
        .hasMessageContaining("restart this one");
  }

  @Test
  void aVolumeWhoseMapIsMissingIsNotPlacedAnew() throws Exception {
    MapMigration.run(zookeeper);
    zookeeper.delete().forPath(ZooKeeperVolumeCatalog.mapPath(volume.id()));

    assertThatThrownBy(() -> placed("demo")).hasMessageContaining("is missing at /sandrift/maps/");
  }

  @Test
  void aMapThatADeletedNamesakeHasLeftIsDropped() throws Exception {
    change(volume, OLD_MAP.formatted(VolumeId.random()));

    MapMigration.run(zookeeper);

    assertThat(mapOf(placed("demo")).entries()).containsOnly(at(1, A));
  }

  @Test
  void aRecoveredCatalogWithHalfOfAMigrationKeepsTheMovedMap() {
    MapMigration.run(zookeeper);
    PartitionMap moved = moveToB(volume, 0);
    change(volume, OLD_MAP.formatted(volume.id()));

    MapMigration.run(zookeeper);

    assertThat(mapOf(volume)).isEqualTo(moved);
  }

  @Test
  void aChangeThatComesBetweenIsKept() {
    migrateOvertakenBy(() -> change(volume, OLD_MAP.formatted(volume.id()).replace("[4,", "[5,")));

    assertThat(mapOf(volume).entry(1)).isEqualTo(at(5, B));
  }

  @Test
  void anotherServerMayComeFirst() {
    migrateOvertakenBy(
        () -> {
          MapMigration.run(zookeeper);
          moveToB(volume, 0);
        });

    assertThat(mapOf(volume).servers()).containsExactly(B);
  }

  @Test
  void aNamesakeThatComesBetweenKeepsItsMap() {
    migrateOvertakenBy(
        () -> {
          catalog.delete(volume.name());
          placed("demo");
        });

    assertThat(migrated()).containsExactly(mapOf(volume).volume()).doesNotContain(volume.id());
  }

  @Test
  void aDeletionRemovesTheMapAndNamesItsServers() throws Exception {
    MapMigration.run(zookeeper);

    catalog.delete(volume.name());

    assertThat(migrated()).isEmpty();
    assertThat(zookeeper.getData().forPath(ZooKeeperVolumeCatalog.deletedPath(volume.id())))
        .asString()
        .isEqualTo("a\nb");
  }

  @Test
  void aMapLeftByAnOlderServersDeletionIsRemovedWithTheMark() throws Exception {
    MapMigration.run(zookeeper);
    zookeeper
        .delete()
        .deletingChildrenIfNeeded()
        .forPath(ZooKeeperVolumeCatalog.path(volume.name()));
    zookeeper.create().forPath(ZooKeeperVolumeCatalog.deletedPath(volume.id()), new byte[0]);
    DeletionMarks marks = new DeletionMarks(zookeeper, Clock.systemUTC());

    marks.sweep(Set.of(), server -> true);
    marks.sweep(Set.of(), server -> true);

    assertThat(migrated()).isEmpty();
  }

  @Test
  void aLaterStartTakesAFewRequests() throws Exception {
    MapMigration.run(zookeeper);
    for (int i = 0; i < 20; i++) {
      placed("new-" + i);
    }
    long before = requests();

    MapMigration.run(zookeeper);

    assertThat(requests() - before).isLessThan(5);
  }

  private void migrateOvertakenBy(Runnable other) {
    try (FaultInjectingZooKeeper slow = meddled()) {
      MapMigration.run(slow.overtakenBy(other::run));
    }
  }

  private Volume withOldMap(String name) throws Exception {
    Volume created = catalog.create(VolumeSpec.of(new VolumeName(name), 1 << 20)).volume();
    zookeeper
        .create()
        .forPath(
            PartitionMaps.path(created.key()),
            OLD_MAP.formatted(created.id()).getBytes(StandardCharsets.UTF_8));
    return created;
  }

  private void change(Volume of, String map) {
    Znodes.withZooKeeper(
        "change the map",
        () ->
            zookeeper
                .setData()
                .forPath(PartitionMaps.path(of.key()), map.getBytes(StandardCharsets.UTF_8)));
  }

  private List<VolumeId> migrated() {
    return Znodes.children(zookeeper, ZooKeeperVolumeCatalog.MAPS).stream()
        .map(VolumeId::parse)
        .toList();
  }
}
