package io.sandrift.volume.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class PartitionStateWriterTest extends WithZooKeeper {

  private PartitionStateWriter changes;
  private Volume volume;
  private PartitionMapFollower follower;

  @BeforeEach
  void start() {
    changes = new PartitionStateWriter(zookeeper, Runnable::run);
    volume = placed("demo");
    follower = followerOf(volume);
  }

  @Test
  void theFollowerGetsTheWrittenMapWithoutReadingIt() throws Exception {
    long before = requests();
    for (int partition = 0; partition < 10; partition++) {
      changes.change(follower, partition, at(2, B)).get();
    }
    assertThat(requests() - before).as("ten writes, and perhaps pings").isBetween(10L, 14L);
    assertThat(follower.current()).isEqualTo(mapOf(volume));
  }

  @Test
  void changesThatWaitGoInOneWrite() throws Exception {
    CompletableFuture<PartitionMap> last = null;
    try (AutoCloseable held = answersHeld()) {
      for (int partition = 0; partition < follower.current().size(); partition++) {
        last = changes.change(follower, partition, at(2, B));
      }
    }
    assertThat(last.get().entries()).containsOnly(at(2, B));
    assertThat(mapOf(volume).version()).isEqualTo(2);
  }

  @Test
  void changesThatTheCallersThreadHasQueuedGoInOneWrite() throws Exception {
    List<Runnable> queued = new ArrayList<>();
    PartitionStateWriter gathering = new PartitionStateWriter(zookeeper, queued::add);
    gathering.change(follower, 0, at(2, B));
    CompletableFuture<PartitionMap> last = gathering.change(follower, 1, at(2, B));

    queued.forEach(Runnable::run);

    assertThat(last.get().entries()).startsWith(at(2, B), at(2, B));
    assertThat(mapOf(volume).version()).isEqualTo(1);
  }

  @Test
  void aChangeIsRepeatedWhenAnotherPartitionChangedFirst() throws Exception {
    moveToB(volume, 0);
    changes.change(follower, 1, at(2, A)).get();
    assertThat(mapOf(volume).entries()).startsWith(at(2, B), at(2, A));
  }

  @Test
  void aChangeIsDroppedWhenItsPartitionChangedFirst() throws Exception {
    PartitionMap theirs = moveToB(volume, 0);
    assertThat(changes.change(follower, 0, at(2, A)).get())
        .isEqualTo(theirs)
        .isEqualTo(mapOf(volume));
  }

  @Test
  void theFirstOfTwoChangesToOneEntryInOneWriteWins() throws Exception {
    CompletableFuture<PartitionMap> second;
    try (AutoCloseable held = answersHeld()) {
      changes.change(follower, 1, at(2, A));
      changes.change(follower, 0, at(2, B));
      second = changes.change(follower, 0, at(2, A));
    }
    assertThat(second.get().entry(0)).isEqualTo(at(2, B));
  }

  @Test
  void theCallerMayBeAheadOfTheFollower() throws Exception {
    moveToB(volume, 0);
    assertThat(changes.change(follower, 0, at(3, A)).get().entry(0)).isEqualTo(at(3, A));
  }

  @Test
  void aRefreshIsNotAnsweredByAReadThatBeganBeforeIt() throws Exception {
    CompletableFuture<PartitionMap> later;
    try (AutoCloseable held = answersHeld()) {
      follower.refresh(follower.current());
      moveToB(volume, 0);
      later = follower.refresh(follower.current());
    }
    assertThat(later.get()).isEqualTo(mapOf(volume));
  }

  @Test
  void beyondTheLimitWritesWaitAndTakeoversGoFirst() throws Exception {
    List<Volume> others =
        IntStream.rangeClosed(0, PartitionStateWriter.MAX_WRITES)
            .mapToObj(i -> placed("v" + i))
            .toList();
    List<PartitionMapFollower> followers = others.stream().map(this::followerOf).toList();
    List<CompletableFuture<PartitionMap>> all = new ArrayList<>();
    try (AutoCloseable held = answersHeld()) {
      followers.forEach(other -> all.add(changes.change(other, 0, at(2, A))));
      all.add(changes.change(follower, 0, at(2, B)));
    }
    all.forEach(CompletableFuture::join);
    assertThat(writtenAt(volume))
        .isGreaterThan(writtenAt(others.get(PartitionStateWriter.MAX_WRITES - 1)))
        .isLessThan(writtenAt(others.get(PartitionStateWriter.MAX_WRITES)));
  }

  @Test
  void aNamesakesMapIsNotWrittenThoughTheDeletionIsForgotten() throws Exception {
    Volume deleted = placed("twice");
    PartitionMapFollower late = followerOf(deleted);
    catalog.delete(deleted.name());
    zookeeper.delete().forPath(ZooKeeperVolumeCatalog.deletedPath(deleted.id()));
    PartitionMap theirs = mapOf(placed("twice"));
    assertThatThrownBy(changes.change(late, 0, at(2, B))::get)
        .hasMessageContaining("doesn't exist any more");
    assertThat(maps.replace(deleted.name(), late.current())).isEmpty();
    assertThat(maps.find(deleted.name())).contains(theirs);
  }

  @Test
  @Tag("gate")
  void withoutAnswersAllRequestsFailAndUnsentChangesAreDropped() throws Exception {
    try (AutoCloseable held = answersHeld()) {
      for (CompletableFuture<PartitionMap> asked :
          List.of(
              changes.change(follower, 0, at(2, B)),
              changes.change(follower, 1, at(2, B)),
              follower.refresh(follower.current()))) {
        assertThatThrownBy(() -> asked.get(30, TimeUnit.SECONDS))
            .hasCauseInstanceOf(CatalogException.class);
      }
    }
    assertThat(changes.change(follower, 2, at(2, B)).get().entries())
        .startsWith(at(2, B), at(1, A), at(2, B));
  }

  private long writtenAt(Volume written) throws Exception {
    return zookeeper.checkExists().forPath(ZooKeeperVolumeCatalog.mapPath(written.id())).getMzxid();
  }
}
