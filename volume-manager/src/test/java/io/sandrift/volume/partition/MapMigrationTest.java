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
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class MapMigrationTest extends WithZooKeeper {

  private MapMigration migration;
  private Volume volume;

  @BeforeEach
  void start() {
    migration = new MapMigration(zookeeper);
    volume = placedInOldLocation("demo");
  }

  @Test
  void aNewMapWithoutReplicasIsStoredLikeAMigratedOne() throws Exception {
    Volume fresh = placed("fresh");
    migrate();

    assertThat(text(ZooKeeperVolumeCatalog.mapPath(fresh.id())))
        .isEqualTo(
            text(ZooKeeperVolumeCatalog.mapPath(volume.id()))
                .replace(volume.id().toString(), fresh.id().toString()));
  }

  @Test
  void aNewMapNeedsNoMigration() throws Exception {
    Volume fresh = placed("fresh");

    assertThat(text(PartitionMaps.path(fresh.name())))
        .isEqualTo("{\"format\":2,\"map\":\"" + fresh.id() + "\"}");
    assertThat(migrated()).containsExactly(fresh.id());
  }

  @Test
  void anOlderServerThatPlacesSecondMakesNoMap() {
    assertThat(placeInOldLocation(zookeeper, placed("fresh"))).isFalse();
  }

  @Test
  void anOlderServerThatPlacesFirstMakesTheOnlyMap() {
    Volume fresh = catalog.create(VolumeSpec.of(new VolumeName("fresh"), 1 << 20)).volume();
    try (FaultInjectingZooKeeper slow = meddled()) {
      PartitionMap map =
          new PartitionMaps(slow.overtakenBy(() -> placeInOldLocation(zookeeper, fresh)))
              .findOrPlace(
                  LineageSpec.of(fresh),
                  () -> Collections.nCopies(fresh.fixed().partitions(), at(1, B)));

      assertThat(map.entries()).containsOnly(at(1, A));
      assertThat(migrated()).isEmpty();
    }
  }

  @Test
  void untilItsMigrationAMapStaysInFormatOne() throws Exception {
    new PartitionStateWriter(zookeeper, Runnable::run)
        .change(followerOf(volume), 0, at(2, B))
        .get();
    assertThat(beneathName()).startsWith("{\"format\":1,").contains("entries");
    assertThat(migrated()).isEmpty();
  }

  @Test
  void aPointerStaysInAFormatThatOlderServersRefuse() throws Exception {
    migrate();
    assertThat(beneathName()).isEqualTo("{\"format\":2,\"map\":\"" + volume.id() + "\"}");
    assertThat(migrated()).containsExactly(volume.id());
  }

  @Test
  void theMapIsTheSameAfterwardsAndItsVersionsCountOn() {
    moveToB(volume, 0);
    PartitionMap before = moveToB(volume, 1);
    migrate();
    assertThat(maps.findOrPlace(LineageSpec.of(volume), List::of)).isEqualTo(before);
    maps.replace(volume.name(), before.moved(2, List.of(B), List.of(B)));
    assertThat(mapOf(volume).version()).isEqualTo(3);
  }

  @Test
  void aVolumeThatIsPlacedLaterIsMigratedLater() {
    catalog.create(VolumeSpec.of(new VolumeName("later"), 1 << 20));
    migrate();
    Volume later = placedInOldLocation("later");
    migrate();
    assertThat(migrated()).contains(later.id());
  }

  @Test
  void aDamagedMapHoldsUpNoOther() throws Exception {
    zookeeper
        .setData()
        .forPath(PartitionMaps.path(placedInOldLocation("bad").name()), new byte[] {'?'});
    migrate();
    assertThat(migrated()).containsExactly(volume.id());
  }

  @Test
  void theFirstReplicaMigratesTheMap() throws Exception {
    PartitionState grown = at(1, A).placedAt(List.of(A, B));
    PartitionMap written =
        new PartitionStateWriter(zookeeper, Runnable::run)
            .change(followerOf(volume), 0, grown)
            .get();
    assertThat(migrated()).containsExactly(volume.id());
    assertThat(mapOf(volume)).isEqualTo(written);
  }

  @Test
  void aFollowerFollowsToTheNewPlace() throws Exception {
    BlockingQueue<PartitionMap> heard = new LinkedBlockingQueue<>();
    try (PartitionMapFollower follower = maps.follower(volume.name(), mapOf(volume), heard::add)) {
      follower.start();
      for (int partition = 0; partition < 3; partition++) {
        assertThat(moveToB(volume, partition)).isEqualTo(heard.take());
        migrate();
      }
    }
  }

  @Test
  void theMapOfANamesakeInTheOldLocationIsNotTaken() throws Exception {
    PartitionMap first = mapOf(volume);
    List<PartitionMap> heard = new CopyOnWriteArrayList<>();
    try (PartitionMapFollower follower = maps.follower(volume.name(), first, heard::add)) {
      follower.start();
      catalog.delete(volume.name());
      moveToB(placedInOldLocation("demo"), 0);
      assertThat(follower.refresh(first).get()).isEqualTo(first);
      assertThat(heard).isEmpty();
    }
  }

  @Test
  void aRefreshFindsAMapThatMigratesBetweenItsTwoReads() throws Exception {
    PartitionMapFollower follower = followerOf(volume);
    CompletableFuture<PartitionMap> look;
    try (AutoCloseable held = answersHeld()) {
      look = follower.refresh(follower.current());
      migrate();
      moveToB(volume, 0);
    }
    assertThat(look.get()).isEqualTo(mapOf(volume));
  }

  @Test
  void aMigrationDoesNotUndoAChangeThatCameBetween() throws Exception {
    PartitionMapFollower slow = followerOf(volume);
    PartitionMap changed = moveToB(volume, 0);
    assertThat(slow.znodes().write(slow.stored(), slow.stored().migrated()).get()).isFalse();
    assertThat(mapOf(volume)).isEqualTo(changed);
    assertThat(migrated()).isEmpty();
  }

  @Test
  void changesOfManyServersDuringTheMigrationAreAllKept() throws Exception {
    List<PartitionMapFollower> servers =
        Stream.generate(() -> followerOf(volume)).limit(8).toList();
    List<CompletableFuture<PartitionMap>> all = new ArrayList<>();
    for (int i = 0; i < servers.size(); i++) {
      PartitionState to = at(1, A).placedAt(i == 3 ? List.of(A, B) : List.of(A));
      all.add(new PartitionStateWriter(zookeeper, Runnable::run).change(servers.get(i), i, to));
    }
    migrate();
    all.forEach(CompletableFuture::join);
    assertThat(mapOf(volume).entries().subList(0, 8)).allMatch(entry -> entry.epoch() == 2);
    assertThat(mapOf(volume).version()).isEqualTo(8);
  }

  @Test
  void aDeletionRemovesTheMapAndNamesItsServers() throws Exception {
    migrate();
    moveToB(volume, 0);
    catalog.delete(volume.name());
    assertThat(migrated()).isEmpty();
    assertThat(text(ZooKeeperVolumeCatalog.deletedPath(volume.id()))).isEqualTo("a\nb");
  }

  @Test
  void aMapLeftByAnOlderServersDeletionIsRemovedWithTheMark() throws Exception {
    migrate();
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
  void aVolumeWhoseMapIsMissingIsNotPlacedAnew() throws Exception {
    migrate();
    zookeeper.delete().forPath(ZooKeeperVolumeCatalog.mapPath(volume.id()));
    assertThatThrownBy(() -> placed("demo")).hasMessageContaining("is missing at /sandrift/maps/");
  }

  @Test
  void allVolumesAndTheirMapsInBothPlacesTakeAFewRequests() throws Exception {
    migrate();
    for (int i = 0; i < 130; i++) {
      catalog.create(VolumeSpec.of(new VolumeName("unplaced-" + i), 1 << 20));
    }
    Volume last = placedInOldLocation("z");
    long before = requests();
    Map<VolumeId, PartitionMap> all = maps.findAll(catalog.list());
    assertThat(requests() - before).isLessThan(10);
    assertThat(all).isEqualTo(Map.of(volume.id(), mapOf(volume), last.id(), mapOf(last)));
  }

  private void migrate() {
    migration.advance(catalog.list());
  }

  private List<VolumeId> migrated() {
    return Znodes.children(zookeeper, ZooKeeperVolumeCatalog.MAPS).stream()
        .map(VolumeId::parse)
        .toList();
  }

  private String beneathName() throws Exception {
    return text(PartitionMaps.path(volume.name()));
  }

  private String text(String path) throws Exception {
    return new String(zookeeper.getData().forPath(path), StandardCharsets.UTF_8);
  }
}
