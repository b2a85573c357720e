package io.sandrift.volume.partition;

import io.sandrift.load.ensemble.QuorumSync;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.CatalogRefusedException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.Watches;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.utils.ZKPaths;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes one volume's partition map in ZooKeeper asynchronously. Safe for all threads;
 * its futures never block.
 *
 * <p>Each request is sent once, by ZooKeeper's own client, and ends with the connection at the
 * latest. Curator would keep a request for minutes, and send it when it is no longer wanted.
 */
final class MapZnodes {

  private final CuratorFramework zookeeper;
  private final VolumeName name;
  private final String path;

  MapZnodes(CuratorFramework zookeeper, VolumeName name, VolumeId id) {
    this.zookeeper = zookeeper;
    this.name = name;
    this.path = ZooKeeperVolumeCatalog.mapPath(id);
  }

  /** If this succeeds, later requests see the ensemble's current state. */
  CompletableFuture<Void> sync() {
    return QuorumSync.sendOnce(zookeeper)
        .exceptionally(
            failure -> {
              throw PartitionMaps.unavailable(name, failure);
            });
  }

  /**
   * Reads the map; fails if there is none.
   *
   * @param watcher notified of the map's next change
   */
  CompletableFuture<StoredMap> read(StoredMap known, @Nullable Watcher watcher) {
    return get(path, watcher)
        .thenApply(
            found -> {
              ChildData znode = found.orElseThrow(this::gone);
              boolean isKnown =
                  known.isRead() && znode.getStat().getVersion() == known.znodeVersion();
              return isKnown ? known : PartitionMapJson.decode(znode);
            });
  }

  /**
   * Sends the compare-and-set from one state of the map to another.
   *
   * @return false if another change or the volume's deletion came first
   */
  CompletableFuture<Boolean> write(StoredMap from, StoredMap to) {
    return this.<Code>ask(
            (client, answer) ->
                client.multi(
                    List.of(replacing(from, to).get()),
                    (code, path, context, results) -> answer.complete(Code.get(code)),
                    null))
        .thenApply(
            code ->
                switch (code) {
                  case OK -> true;
                  case BADVERSION, NONODE, NODEEXISTS -> false;
                  default -> throw unavailable(code);
                });
  }

  /** The compare-and-set from one state of the map, which was read from its znode, to another. */
  CuratorOp replacing(StoredMap from, StoredMap to) throws Exception {
    return zookeeper
        .transactionOp()
        .setData()
        .withVersion(from.znodeVersion())
        .forPath(path, PartitionMapJson.encode(to));
  }

  static CuratorOp creating(CuratorFramework zookeeper, PartitionMap map) throws Exception {
    return zookeeper
        .transactionOp()
        .create()
        .forPath(
            ZooKeeperVolumeCatalog.mapPath(map.volume()),
            PartitionMapJson.encode(StoredMap.first(map)));
  }

  /**
   * Commits operations on a volume's pointer, unless the volume is deleted. A later volume of the
   * same name has a pointer with the same path, and perhaps the same version. The caller has just
   * seen the volume, so the mark of any deletion since then still exists. Blocks.
   */
  static void commitUnlessDeleted(
      CuratorFramework zookeeper, VolumeId id, List<CuratorOp> operations) throws Exception {
    String mark = ZooKeeperVolumeCatalog.deletedPath(id);
    Znodes.makeParent(zookeeper, ZKPaths.getPathAndNode(mark).getPath());
    Znodes.makeParent(zookeeper, ZooKeeperVolumeCatalog.MAPS);
    List<CuratorOp> all = new ArrayList<>();
    all.add(zookeeper.transactionOp().create().forPath(mark, new byte[0]));
    all.add(zookeeper.transactionOp().delete().forPath(mark));
    all.addAll(operations);
    zookeeper.transaction().forOperations(all);
  }

  /** Removes the watcher as soon as ZooKeeper answers. */
  void unwatch(Watcher watcher) {
    ask((client, answer) -> Watches.remove(client, path, watcher, Watcher.WatcherType.Data));
  }

  private CatalogException gone() {
    return new CatalogRefusedException("volume '" + name + "' doesn't exist any more");
  }

  /** Makes the future fail unless it completes within the limit. */
  <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> future) {
    return future
        .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    failure instanceof TimeoutException
                        ? unavailable(Code.OPERATIONTIMEOUT)
                        : failure));
  }

  private CompletableFuture<Optional<ChildData>> get(String znode, @Nullable Watcher watcher) {
    return ask(
        (client, answer) ->
            client.getData(
                znode,
                watcher,
                (code, path, context, data, stat) -> {
                  switch (Code.get(code)) {
                    case OK -> answer.complete(Optional.of(new ChildData(znode, stat, data)));
                    case NONODE -> answer.complete(Optional.empty());
                    default -> answer.completeExceptionally(unavailable(Code.get(code)));
                  }
                },
                null));
  }

  private interface Request<T> {
    void send(ZooKeeper client, CompletableFuture<T> answer) throws Exception;
  }

  private <T> CompletableFuture<T> ask(Request<T> request) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    try {
      request.send(zookeeper.getZookeeperClient().getZooKeeper(), answer);
    } catch (Exception e) {
      answer.completeExceptionally(PartitionMaps.unavailable(name, e));
    }
    return answer;
  }

  private CatalogException unavailable(Code code) {
    return PartitionMaps.unavailable(name, KeeperException.create(code));
  }
}
