package io.sandrift.server.hosting.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("S8")
@Timeout(120)
class NexusEpochZnodesTest {

  private static final String NEXUS = "iqn.2026-11.io.sandrift:host,i,0x00023d000001";

  private final LineageSpec volume = volume();
  private TestingServer server;
  private CuratorFramework zookeeper;
  private NexusEpochZnodes epochs;

  @BeforeEach
  void start() throws Exception {
    server = TestZooKeeper.start();
    zookeeper =
        CuratorFrameworkFactory.newClient(
            server.getConnectString(), 20_000, 5_000, new RetryOneTime(50));
    zookeeper.start();
    epochs = new NexusEpochZnodes(zookeeper, "a", id -> List.of());
  }

  @AfterEach
  void stop() throws Exception {
    zookeeper.close();
    server.close();
  }

  @Test
  void eachLoginTakesAGreaterEpochAtWhateverServer() throws Exception {
    long first = take(epochs);
    long second = take(new NexusEpochZnodes(zookeeper, "b", id -> List.of()));
    assertThat(second).isGreaterThan(first);
    assertThat(isCurrent(first)).isFalse();
    assertThat(isCurrent(second)).isTrue();
  }

  @Test
  void anEpochIsGreaterAlsoWhenTheLastOneWasReleased() throws Exception {
    long first = take(epochs);
    epochs.release(volume, NEXUS, first);
    awaitNotCurrent(first);
    assertThat(take(epochs)).isGreaterThan(first);
  }

  @Test
  void aReleaseOfAnOlderLoginLeavesTheNewerOne() throws Exception {
    long first = take(epochs);
    long second = take(epochs);
    epochs.release(volume, NEXUS, first);
    // ZooKeeper answers one client's requests in order: the release has had its effect by now.
    assertThat(isCurrent(second)).isTrue();
    assertThat(isCurrent(second)).isTrue();
  }

  @Test
  @Tag("gate")
  void manyReleasesShareFewTransactions() throws Exception {
    List<CompletableFuture<Long>> taken =
        IntStream.range(0, 1200).mapToObj(i -> epochs.take(volume, "host" + i)).toList();
    List<Long> all = taken.stream().map(CompletableFuture::join).toList();
    long before = take(epochs);

    for (int i = 0; i < all.size(); i++) {
      epochs.release(volume, "host" + i, all.get(i));
    }

    await()
        .atMost(Duration.ofSeconds(60))
        .until(
            () -> zookeeper.getChildren().forPath(NexusEpochZnodes.path(volume.id())).size() == 1);
    assertThat(take(epochs) - before).as("transactions").isLessThan(all.size() / 2);
  }

  @Test
  void aLoginBetweenReadingAndDeletingStays() throws Exception {
    take(epochs);
    List<ChildData> read =
        get(LoginZnodes.all(zookeeper, NexusEpochZnodes.path(volume.id()), name -> true));
    long newer = take(epochs);

    assertThat(get(LoginZnodes.deleteAll(zookeeper, read))).isFalse();
    assertThat(isCurrent(newer)).isTrue();
  }

  @Test
  @Tag("gate")
  void aReleaseDuringAnOutageIsMadeAfterIt() throws Exception {
    long epoch = take(epochs);
    server.stop();
    epochs.release(volume, NEXUS, epoch);
    assertThatThrownBy(() -> isCurrent(epoch)).isInstanceOf(ExecutionException.class);

    server.restart();
    zookeeper.blockUntilConnected();

    awaitNotCurrent(epoch);
  }

  @Test
  void nexusesAndVolumesDoNotDisturbEachOther() throws Exception {
    long ours = take(epochs);
    get(epochs.take(volume, "another"));
    get(epochs.take(volume(), NEXUS));
    assertThat(isCurrent(ours)).isTrue();
  }

  @Test
  void noEpochOfADeletedVolumeIsCurrent() throws Exception {
    long epoch = take(epochs);
    epochs.forget(volume.id());
    assertThat(isCurrent(epoch)).isFalse();
  }

  @Test
  void manyLoginsAtOnceTakeDifferentEpochs() throws Exception {
    CompletableFuture<?>[] all = new CompletableFuture<?>[50];
    for (int i = 0; i < all.length; i++) {
      all[i] = epochs.take(volume, NEXUS);
    }
    get(CompletableFuture.allOf(all));
    assertThat(Arrays.stream(all).map(CompletableFuture::join)).doesNotHaveDuplicates();
  }

  @Test
  @Tag("long")
  void withoutZooKeeperNothingIsTakenAndNothingIsSaidToBeCurrent() throws Exception {
    long epoch = take(epochs);
    server.stop();
    assertThatThrownBy(() -> take(epochs)).isInstanceOf(ExecutionException.class);
    assertThatThrownBy(() -> isCurrent(epoch)).isInstanceOf(ExecutionException.class);
  }

  @Test
  void anEpochOutlivesTheSessionOfTheServerThatTookIt() throws Exception {
    long epoch;
    try (CuratorFramework another =
        CuratorFrameworkFactory.newClient(server.getConnectString(), new RetryOneTime(50))) {
      another.start();
      epoch = get(new NexusEpochZnodes(another, "b", id -> List.of()).take(volume, NEXUS));
    }
    assertThat(isCurrent(epoch)).isTrue();
  }

  @Test
  void epochsLeftByAKilledServerAreRemovedAtALaterStart() throws Exception {
    for (int i = 0; i < 20; i++) {
      get(epochs.take(volume, "iqn.2026-11.io.sandrift:new-each-time-" + i));
    }
    long elsewhere = take(new NexusEpochZnodes(zookeeper, "b", id -> List.of()));
    NexusEpochZnodes again = new NexusEpochZnodes(zookeeper, "a", id -> List.of());
    again.forgetEarlier(volume.id(), Instant.now());
    again.forgetEarlier(
        volume.id(), Instant.now().plus(NexusEpochZnodes.LOST_KEPT.multipliedBy(2)));
    assertThat(zookeeper.getChildren().forPath("/sandrift/nexuses/" + volume.id())).hasSize(1);
    assertThat(isCurrent(elsewhere)).isTrue();
  }

  private void awaitNotCurrent(long epoch) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
    while (isCurrent(epoch)) {
      assertThat(System.nanoTime()).isLessThan(deadline);
    }
  }

  private long take(NexusEpochZnodes by) throws Exception {
    return get(by.take(volume, NEXUS));
  }

  private boolean isCurrent(long epoch) throws Exception {
    return get(epochs.isCurrent(volume, NEXUS, epoch));
  }

  private static <T> T get(CompletableFuture<T> future) throws Exception {
    return future.get(60, TimeUnit.SECONDS);
  }

  private static LineageSpec volume() {
    return LineageSpec.of(
        new Volume(
            VolumeId.random(), VolumeSpec.of(new VolumeName("demo"), 1 << 20), Instant.EPOCH, 0));
  }
}
