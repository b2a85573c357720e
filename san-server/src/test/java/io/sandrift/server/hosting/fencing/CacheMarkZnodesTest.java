package io.sandrift.server.hosting.fencing;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.hosting.cache.CacheMarker;
import io.sandrift.server.hosting.cache.CachedWrites;
import io.sandrift.server.net.versions.ClusterVersions;
import io.sandrift.volume.catalog.CacheMode;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("S12")
class CacheMarkZnodesTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final ServerId B = new ServerId("b");

  private final Volume cached =
      new Volume(VolumeId.random(), VolumeSpec.of(new VolumeName("db"), 1 << 20), Instant.EPOCH, 0);
  private final Volume through =
      cached.changed(JsonNodeFactory.instance.objectNode().put(CacheMode.FIELD, "write-through"));
  private final CachedWrites a = CacheMarkZnodes.cachedWrites(ENSEMBLE.client(), new ServerId("a"));
  private final CachedWrites b = CacheMarkZnodes.cachedWrites(ENSEMBLE.client(), B);

  @Test
  void closingRemovesTheMarkOnlyAfterAFlush() throws Exception {
    start(B);
    for (IoStatus last : List.of(IoStatus.OK, IoStatus.UNAVAILABLE)) {
      CacheMarker marker = b.marker(cached, Optional::empty, () -> completedFuture(last));
      await().until(marker::use, mark -> mark != 0);

      marker.close().join();

      assertThat(mayExist()).isEqualTo(last != IoStatus.OK);
    }
  }

  @Test
  void aCacheCountsOnlyFromItsFirstUseUntilItIsIdleAndFlushed() throws Exception {
    start(B);
    CacheMarker marker = open(b, CacheMode.AUTO);
    assertThat(a.mayExist(List.of(cached)).join()).isFalse();

    assertThat(marker.use()).as("before the mark is made").isZero();
    await().until(marker::use, mark -> mark != 0);
    marker.settle().join();
    open(a, CacheMode.AUTO);
    assertThat(a.mayExist(List.of(cached)).join()).isTrue();

    open(b, CacheMode.AUTO);
    assertThat(a.mayExist(List.of(cached)).join()).isFalse();
  }

  @Test
  void anEarlierReleaseMayHaveCachedUntilTheNextFlushAfterItsUpgrade() throws Exception {
    start(B);
    open(a, CacheMode.AUTO);
    runEarlierRelease(B);

    start(B);
    assertThat(a.mayExist(List.of(cached)).join()).isTrue();

    open(a, CacheMode.AUTO);
    start(B);
    start(new ServerId("added"));
    assertThat(a.mayExist(List.of(cached)).join()).isFalse();
  }

  @Test
  void anEarlierReleaseThatDoesNotReturnCountsOnce() throws Exception {
    start(B);
    open(a, CacheMode.AUTO);
    runEarlierRelease(B);

    start(new ServerId("a"));
    assertThat(a.mayExist(List.of(cached)).join()).isTrue();

    open(a, CacheMode.AUTO);
    start(new ServerId("a"));
    assertThat(a.mayExist(List.of(cached)).join()).isFalse();
  }

  @Test
  void marksThatARecoveryHasDroppedStillCount() throws Exception {
    cacheAt(a);

    ENSEMBLE.client().delete().deletingChildrenIfNeeded().forPath(ZnodeTree.CACHED.path());

    assertThat(a.mayExist(List.of(cached)).join()).isTrue();
  }

  @Test
  void aFlushIsNotedAsRelease08NotesIt() throws Exception {
    open(a, CacheMode.AUTO);

    assertThat(ENSEMBLE.client().getData().forPath(CacheMarkZnodes.path(cached.id())))
        .asString()
        .isEqualTo(UUID.nameUUIDFromBytes(new byte[0]).toString());
  }

  @Test
  void aRelativeThatWasNeverFlushedMayHaveThem() {
    Volume clone = new Volume(VolumeId.random(), cached.spec(), Instant.EPOCH, 0, cached.id());

    assertThat(mayExist()).isFalse();
    assertThat(a.mayExist(List.of(through, clone)).join()).isTrue();
  }

  @Test
  void aRestoreHasThemInEveryMode() throws Exception {
    ENSEMBLE
        .client()
        .create()
        .creatingParentsIfNeeded()
        .forPath(ZnodeTree.IMPORTS.path() + "/" + through.id());

    assertThat(mayExist()).isTrue();
  }

  @Test
  @Tag("gate")
  void theyOutlastAChangeOfModeUntilAFlushSucceeds() {
    cacheAt(a);
    CompletableFuture<Void> asked = new CompletableFuture<>();
    a.marker(
            cached,
            () -> Optional.of(CacheMode.WRITE_THROUGH).filter(open -> !asked.isDone()),
            () -> {
              asked.complete(null);
              return completedFuture(IoStatus.UNAVAILABLE);
            })
        .settle()
        .join();
    assertThat(mayExist()).isTrue();

    open(a, CacheMode.WRITE_THROUGH);

    assertThat(mayExist()).isFalse();
  }

  @Test
  void aFlushFromBeforeTheCacheWasOnAgainRemovesNoMark() {
    cacheAt(a);

    CompletableFuture<Void> asked = new CompletableFuture<>();
    CompletableFuture<IoStatus> flush = new CompletableFuture<>();
    CompletableFuture<Void> settled =
        a.marker(
                cached,
                () -> Optional.of(CacheMode.WRITE_THROUGH),
                () -> {
                  asked.complete(null);
                  return flush;
                })
            .settle();
    asked.join();

    cacheAt(a);
    flush.complete(IoStatus.OK);
    settled.join();

    assertThat(mayExist()).isTrue();
  }

  @Test
  void anotherServersMarkStaysWhileThatHasTheVolumeOpen() throws Exception {
    String ownWay = NexusEpochZnodes.path(cached.id(), NexusScope.FIRST.ownNexus(B));
    ENSEMBLE
        .client()
        .create()
        .creatingParentsIfNeeded()
        .forPath(ownWay, "b".getBytes(StandardCharsets.UTF_8));
    cacheAt(b);
    open(a, CacheMode.WRITE_THROUGH);
    assertThat(mayExist()).isTrue();

    ENSEMBLE.client().delete().forPath(ownWay);
    open(a, CacheMode.WRITE_THROUGH);

    assertThat(mayExist()).isFalse();
  }

  private boolean mayExist() {
    return a.mayExist(List.of(through)).join();
  }

  private static void start(ServerId server) throws Exception {
    ENSEMBLE
        .client()
        .create()
        .orSetData()
        .creatingParentsIfNeeded()
        .forPath(ZnodeTree.DATA.path() + "/" + server);
    ClusterVersions.note(ENSEMBLE.client(), server);
    CacheMarkMigration.run(ENSEMBLE.client());
  }

  private static void runEarlierRelease(ServerId server) throws Exception {
    ENSEMBLE.client().setData().forPath(ClusterVersions.termPath(server), new byte[0]);
  }

  private void cacheAt(CachedWrites server) {
    await().until(open(server, CacheMode.AUTO)::use, mark -> mark != 0);
  }

  private CacheMarker open(CachedWrites server, CacheMode mode) {
    CacheMarker marker =
        server.marker(cached, () -> Optional.of(mode), () -> completedFuture(IoStatus.OK));
    marker.settle().join();
    return marker;
  }
}
