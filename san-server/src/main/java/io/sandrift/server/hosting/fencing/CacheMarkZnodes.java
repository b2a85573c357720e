package io.sandrift.server.hosting.fencing;

import static io.sandrift.load.ensemble.ZnodeRequests.expecting;
import static io.sandrift.load.ensemble.ZnodeRequests.send;
import static io.sandrift.server.hosting.fencing.LoginZnodes.ask;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.sandrift.load.ensemble.QuorumSync;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.cache.CacheMarks;
import io.sandrift.server.hosting.cache.CachedWrites;
import io.sandrift.server.hosting.cache.Timer;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException.Code;

/**
 * Stores {@link CacheMarks}, the dirty flags of volumes with cached writes, in ZooKeeper.
 *
 * <p>Each lineage (a volume with its snapshots and clones) has a znode that says whether it was
 * {@linkplain #wasFlushed flushed}. Below that znode, each volume has a znode whose children are
 * its marks, named {@code SERVER@ID}.
 */
public final class CacheMarkZnodes implements CacheMarks {

  /** Release 0.8 writes and expects this text in a cluster whose servers have always set marks. */
  private static final String FLUSHED = "d41d8cd9-8f00-3204-a980-0998ecf8427e";

  private final CuratorFramework zookeeper;

  private CacheMarkZnodes(CuratorFramework zookeeper) {
    this.zookeeper = zookeeper;
  }

  /** Creates the production instance, which uses ZooKeeper and real time. */
  public static CachedWrites cachedWrites(CuratorFramework zookeeper, ServerId self) {
    return new CachedWrites(new CacheMarkZnodes(zookeeper), Timer.SYSTEM, self);
  }

  @Override
  public CompletableFuture<?> catchUp() {
    return QuorumSync.send(zookeeper);
  }

  @Override
  public CompletableFuture<List<Mark>> of(Volume volume) {
    return ask(zookeeper.getChildren(), path(volume))
        .thenApply(
            list ->
                list.getStat() == null
                    ? List.of()
                    : list.getChildren().stream().map(CacheMarkZnodes::parse).toList());
  }

  private static Mark parse(String name) {
    String[] parts = name.split("@", 2);
    return new Mark(new ServerId(parts[0]), parts[1]);
  }

  @Override
  public CompletableFuture<Void> add(Volume volume, Mark mark) {
    return write(path(volume, mark), "");
  }

  @Override
  public CompletableFuture<?> remove(Volume volume, Mark mark) {
    return ask(zookeeper.delete(), path(volume, mark));
  }

  @Override
  public CompletableFuture<Boolean> wasFlushed(VolumeId lineage) {
    return ask(zookeeper.getData(), path(lineage))
        .thenApply(read -> Arrays.equals(FLUSHED.getBytes(UTF_8), read.getData()));
  }

  @Override
  public CompletableFuture<Void> noteFlush(VolumeId lineage) {
    return write(path(lineage), FLUSHED);
  }

  @Override
  public CompletableFuture<Boolean> isBeingRestored(Volume volume) {
    return ask(zookeeper.checkExists(), ZnodeTree.IMPORTS.path() + "/" + volume.id())
        .thenApply(restore -> restore.getStat() != null);
  }

  @Override
  public CompletableFuture<Boolean> isOpenAt(ServerId server, Volume volume) {
    String ownNexus = NexusScope.of(volume.lineage(), volume.id()).ownNexus(server);
    return ask(zookeeper.getData(), NexusEpochZnodes.path(volume.lineage(), ownNexus))
        .thenApply(
            login -> login.getStat() != null && !LoginRecord.decode(login.getData()).isLost());
  }

  private CompletableFuture<Void> write(String path, String content) {
    return send(
            () -> zookeeper.create().orSetData().creatingParentsIfNeeded(),
            path,
            content.getBytes(UTF_8))
        .thenApply(expecting(Code.OK))
        .thenAccept(answer -> {});
  }

  private static String path(Volume volume, Mark mark) {
    return path(volume) + "/" + mark.server() + "@" + mark.id();
  }

  private static String path(Volume volume) {
    return path(volume.lineage(), NexusScope.of(volume.lineage(), volume.id()));
  }

  /** The parent of a volume's marks, whose names begin with their servers. */
  static String path(VolumeId lineage, NexusScope scope) {
    return path(lineage) + "/servers" + scope.suffix();
  }

  static String path(VolumeId lineage) {
    return ZnodeTree.CACHED.path() + "/" + lineage;
  }
}
