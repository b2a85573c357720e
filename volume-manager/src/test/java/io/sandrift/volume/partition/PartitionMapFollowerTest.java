package io.sandrift.volume.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.load.fault.ExpectedFault;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.lang.management.ManagementFactory;
import java.time.Clock;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.management.ObjectName;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.KillSession;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("S12")
@Timeout(120)
class PartitionMapFollowerTest {

  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final VolumeSpec SPEC = VolumeSpec.of(new VolumeName("demo"), 1 << 20);

  private final List<Integer> heard = new CopyOnWriteArrayList<>();
  private TestingServer server;
  private CuratorFramework zookeeper;
  private ZooKeeperVolumeCatalog catalog;
  private PartitionMaps maps;
  private Volume volume;
  private PartitionMap first;

  @BeforeEach
  void start() throws Exception {
    server = TestZooKeeper.start();
    zookeeper =
        CuratorFrameworkFactory.newClient(
            server.getConnectString(), 20_000, 5_000, new RetryOneTime(50));
    zookeeper.start();
    catalog = new ZooKeeperVolumeCatalog(zookeeper, Clock.systemUTC());
    maps = new PartitionMaps(zookeeper);
    volume = catalog.create(SPEC).volume();
    first = maps.findOrPlace(LineageSpec.of(volume), () -> allAt(A));
  }

  @AfterEach
  void stop() throws Exception {
    catalog.close();
    zookeeper.close();
    server.close();
  }

  @Test
  void eachChangeIsReportedOnceAndInOrder() throws Exception {
    try (PartitionMapFollower follower = follower()) {
      follower.start();
      PartitionMap map = first;
      for (int i = 1; i <= 5; i++) {
        map = maps.replace(volume.name(), map.moved(i, List.of(B), List.of(B))).orElseThrow();
      }
      awaitVersion(follower, 5);
      assertThat(heard).isSorted().doesNotHaveDuplicates().endsWith(5);
      assertThat(follower.current()).isEqualTo(map);
    }
  }

  @Test
  void aRefreshFindsAChangeThatNoWatchHasReported() throws Exception {
    // The follower is not started, so it has no watch.
    try (PartitionMapFollower follower = follower()) {
      PartitionMap newer =
          maps.replace(volume.name(), first.moved(0, List.of(B), List.of(B))).orElseThrow();
      assertThat(get(follower.refresh(first))).isEqualTo(newer);
      assertThat(follower.current()).isEqualTo(newer);
    }
  }

  @Test
  void aRefreshSendsNoRequestIfANewerMapIsKnown() throws Exception {
    try (PartitionMapFollower follower = follower()) {
      maps.replace(volume.name(), first.moved(0, List.of(B), List.of(B)));
      get(follower.refresh(first));
      server.stop();
      assertThat(get(follower.refresh(first)).version()).isOne();
    }
  }

  @Test
  void aRefreshWithoutZooKeeperFails() throws Exception {
    try (PartitionMapFollower follower = follower()) {
      server.stop();
      assertThatThrownBy(() -> get(follower.refresh(first))).isInstanceOf(ExecutionException.class);
    }
  }

  @Test
  void manyConcurrentRefreshesAreAllAnswered() throws Exception {
    try (PartitionMapFollower follower = follower()) {
      maps.replace(volume.name(), first.moved(0, List.of(B), List.of(B)));
      CompletableFuture<?>[] all = new CompletableFuture<?>[100];
      for (int i = 0; i < all.length; i++) {
        all[i] = follower.refresh(first);
      }
      get(CompletableFuture.allOf(all));
      assertThat(heard).containsExactly(1);
    }
  }

  @Test
  void theMapOfANamesakeIsNotTaken() throws Exception {
    try (PartitionMapFollower follower = follower()) {
      follower.start();
      catalog.delete(SPEC.name());
      Volume namesake = catalog.create(SPEC).volume();
      PartitionMap others = maps.findOrPlace(LineageSpec.of(namesake), () -> allAt(B));
      maps.replace(SPEC.name(), others.moved(0, List.of(A), List.of(A)));
      assertThatThrownBy(() -> get(follower.refresh(first)))
          .hasMessageContaining("doesn't exist any more");
      assertThat(follower.current()).isEqualTo(first);
      assertThat(heard).isEmpty();
    }
  }

  @Test
  void aServerThatIsLateDoesNotReplaceTheMapOfANamesake() throws Exception {
    catalog.delete(SPEC.name());
    Volume namesake = catalog.create(SPEC).volume();
    PartitionMap theirs = maps.findOrPlace(LineageSpec.of(namesake), () -> allAt(B));
    assertThatThrownBy(() -> maps.findOrPlace(LineageSpec.of(volume), () -> allAt(A)))
        .isInstanceOf(CatalogException.class)
        .hasMessageContaining("doesn't exist any more");
    assertThat(maps.find(SPEC.name())).contains(theirs);
  }

  @Test
  void aLateServerDoesNotReplaceANamesakesMapAfterTheMarkIsGone() throws Exception {
    catalog.delete(SPEC.name());
    PartitionMap theirs =
        maps.findOrPlace(LineageSpec.of(catalog.create(SPEC).volume()), () -> allAt(B));
    zookeeper.delete().forPath(ZooKeeperVolumeCatalog.deletedPath(volume.id()));
    assertThatThrownBy(() -> maps.findOrPlace(LineageSpec.of(volume), () -> allAt(A)))
        .isInstanceOf(CatalogException.class)
        .hasMessageContaining("doesn't exist any more");
    assertThat(maps.find(SPEC.name())).contains(theirs);
  }

  @Test
  void aServerThatIsLateDoesNotPlaceTheMapOfANamesakeFirst() {
    catalog.delete(SPEC.name());
    catalog.create(SPEC);
    assertThatThrownBy(() -> maps.findOrPlace(LineageSpec.of(volume), () -> allAt(A)))
        .isInstanceOf(CatalogException.class);
    assertThat(maps.find(SPEC.name())).isEmpty();
  }

  @Test
  void theFirstOfServersThatPlaceAtOnceWins() throws Exception {
    catalog.delete(SPEC.name());
    Volume fresh = catalog.create(SPEC).volume();
    List<CompletableFuture<PartitionMap>> all =
        List.of(A, B, new ServerId("c"), new ServerId("d")).stream()
            .map(
                id ->
                    CompletableFuture.supplyAsync(
                        () -> maps.findOrPlace(LineageSpec.of(fresh), () -> allAt(id))))
            .toList();
    PartitionMap winner = maps.findOrPlace(LineageSpec.of(fresh), () -> allAt(A));
    for (CompletableFuture<PartitionMap> each : all) {
      assertThat(get(each)).isEqualTo(winner);
    }
  }

  @Test
  @Tag("long")
  void aDeletedVolumeLeavesNoWatch() throws Exception {
    int before = watches();
    for (int i = 0; i < 100; i++) {
      Volume gone = catalog.create(VolumeSpec.of(new VolumeName("gone-" + i), 1 << 20)).volume();
      PartitionMap map = maps.findOrPlace(LineageSpec.of(gone), () -> allAt(A));
      try (PartitionMapFollower follower =
          new PartitionMapFollower(
              zookeeper, gone.name(), map, newer -> {}, new MapReadThrottle())) {
        follower.start();
        PartitionMap moved = map.moved(0, List.of(B), List.of(B));
        maps.replace(gone.name(), moved);
        awaitVersion(follower, 1);
        catalog.delete(gone.name());
      }
    }
    // A watch that is still being removed goes within the deadline; any other watch was
    // leaked.
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (watches() > before) {
      assertThat(System.nanoTime())
          .as("%d watches, %d before", watches(), before)
          .isLessThan(deadline);
      TimeUnit.MILLISECONDS.sleep(20);
    }
  }

  @Test
  void aChangeMadeDuringALostSessionIsReportedAfterwards() throws Exception {
    try (PartitionMapFollower follower = follower()) {
      follower.start();
      maps.replace(volume.name(), first.moved(0, List.of(B), List.of(B)));
      awaitVersion(follower, 1);
      KillSession.kill(zookeeper.getZookeeperClient().getZooKeeper());
      PartitionMap later =
          maps.replace(volume.name(), follower.current().moved(1, List.of(B), List.of(B)))
              .orElseThrow();
      awaitVersion(follower, 2);
      maps.replace(volume.name(), later.moved(2, List.of(B), List.of(B)));
      awaitVersion(follower, 3);
    }
  }

  @Test
  @ExpectedFault("not now")
  void aMapThatCouldNotBeAppliedIsReadAgain() throws Exception {
    maps.replace(volume.name(), first.moved(0, List.of(B), List.of(B)));
    AtomicBoolean hasFailed = new AtomicBoolean();
    Consumer<PartitionMap> failsOnce =
        map -> {
          if (!hasFailed.getAndSet(true)) {
            throw new IllegalStateException("not now");
          }
        };
    try (PartitionMapFollower follower = maps.follower(volume.name(), first, failsOnce)) {
      follower.start();
      awaitVersion(follower, 1);
    }
  }

  /** Counts the watches at the ZooKeeper server, which keeps some that its client has forgotten. */
  private int watches() throws Exception {
    return (Integer)
        ManagementFactory.getPlatformMBeanServer()
            .getAttribute(
                new ObjectName(
                    "org.apache.ZooKeeperService:name0=StandaloneServer_port"
                        + server.getPort()
                        + ",name1=InMemoryDataTree"),
                "WatchCount");
  }

  private PartitionMapFollower follower() {
    return new PartitionMapFollower(
        zookeeper, volume.name(), first, map -> heard.add(map.version()), new MapReadThrottle());
  }

  private void awaitVersion(PartitionMapFollower follower, int version) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (follower.current().version() < version) {
      assertThat(System.nanoTime()).isLessThan(deadline);
      TimeUnit.MILLISECONDS.sleep(5);
    }
  }

  private static <T> T get(CompletableFuture<T> future) throws Exception {
    return future.get(60, TimeUnit.SECONDS);
  }

  private static List<PartitionState> allAt(ServerId server) {
    return Collections.nCopies(SPEC.fixed().partitions(), PartitionState.first(List.of(server)));
  }
}
