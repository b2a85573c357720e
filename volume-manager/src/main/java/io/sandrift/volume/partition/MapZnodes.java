package io.sandrift.volume.partition;

import io.sandrift.load.ensemble.QuorumSync;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.CatalogRefusedException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.Watches;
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
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes one volume's partition map in ZooKeeper asynchronously. The map is either in its
 * old location beneath the volume's znode, or in a znode of its own that is named by id; see the
 * package's documentation. Safe for all threads; never blocks.
 *
 * <p>Each request is sent once, by ZooKeeper's own client, and ends with the connection at the
 * latest. Curator would keep a request for minutes, and send it when it is no longer wanted.
 */
final class MapZnodes {

  private final CuratorFramework zookeeper;
  private final VolumeName name;
  private final String beneathName;
  private final String byId;

  MapZnodes(CuratorFramework zookeeper, VolumeName name, VolumeId id) {
    this.zookeeper = zookeeper;
    this.name = name;
    this.beneathName = PartitionMaps.path(name);
    this.byId = ZooKeeperVolumeCatalog.mapPath(id);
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
   * Reads the map; fails if there is none. The map beneath the name may belong to another volume of
   * the same name.
   *
   * @param watcher notified of the map's next change
   */
  CompletableFuture<StoredMap> read(StoredMap known, @Nullable Watcher watcher) {
    return get(byId, watcher)
        .thenCompose(
            own ->
                own.isPresent() || known.isById()
                    ? CompletableFuture.completedFuture(decodeById(own, known))
                    : readBeneathName(known, watcher));
  }

  private CompletableFuture<StoredMap> readBeneathName(StoredMap known, @Nullable Watcher watcher) {
    return get(beneathName, watcher)
        .thenApply(found -> found.orElseThrow(this::gone))
        .thenCompose(
            znode ->
                PartitionMapJson.pointsTo(znode.getData()).isPresent()
                    ? get(byId, watcher).thenApply(own -> decodeById(own, known))
                    : CompletableFuture.completedFuture(PartitionMapJson.decode(znode)));
  }

  private StoredMap decodeById(Optional<ChildData> found, StoredMap known) {
    ChildData znode = found.orElseThrow(this::gone);
    boolean isKnown = known.isById() && znode.getStat().getVersion() == known.znodeVersion();
    return isKnown ? known : PartitionMapJson.decode(znode);
  }

  /**
   * Sends the {@link #transaction}.
   *
   * @return false if another change, the migration or the volume's deletion came first
   */
  CompletableFuture<Boolean> write(StoredMap from, StoredMap to) {
    return this.<Code>ask(
            (client, answer) ->
                client.multi(
                    transaction(from, to).stream().map(CuratorOp::get).toList(),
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

  /**
   * The compare-and-set from one state of the map to another.
   *
   * @param from just read, if it lies beneath the name; see {@link #unlessDeleted}
   */
  List<CuratorOp> transaction(StoredMap from, StoredMap to) throws Exception {
    byte[] encoded = PartitionMapJson.encode(to);
    if (from.isById()) {
      return List.of(set(byId, from, encoded));
    }
    VolumeId id = from.map().volume();
    return to.isById()
        ? unlessDeleted(
            zookeeper,
            id,
            set(beneathName, from, PartitionMapJson.pointer(id)),
            zookeeper.transactionOp().create().forPath(byId, encoded))
        : unlessDeleted(zookeeper, id, set(beneathName, from, encoded));
  }

  /**
   * Adds a check to these operations that the volume isn't deleted. A later volume of the same name
   * has a map with the same path, and perhaps the same version. The caller has just seen the
   * volume, so the mark of any deletion since then still exists, because it waits for this server.
   */
  static List<CuratorOp> unlessDeleted(
      CuratorFramework zookeeper, VolumeId id, CuratorOp... operations) throws Exception {
    String mark = ZooKeeperVolumeCatalog.deletedPath(id);
    List<CuratorOp> all = new ArrayList<>();
    all.add(zookeeper.transactionOp().create().forPath(mark, new byte[0]));
    all.add(zookeeper.transactionOp().delete().forPath(mark));
    all.addAll(List.of(operations));
    return all;
  }

  /** Removes the watcher as soon as ZooKeeper answers. */
  void unwatch(Watcher watcher) {
    for (String watched : List.of(byId, beneathName)) {
      ask((client, answer) -> Watches.remove(client, watched, watcher, Watcher.WatcherType.Data));
    }
  }

  CatalogException gone() {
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

  private CuratorOp set(String path, StoredMap from, byte[] data) throws Exception {
    return zookeeper.transactionOp().setData().withVersion(from.znodeVersion()).forPath(path, data);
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
