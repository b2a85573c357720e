package io.sandrift.volume.lineage;

import io.sandrift.load.ensemble.QuorumSync;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.LineageMembers;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.lineage.LineageException.Reason;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads, watches and changes the znodes that hold the snapshot tree of each lineage (a volume with
 * its snapshots and clones). It does the ZooKeeper access for {@link Lineages}, and retries a
 * change that conflicts with a concurrent one. Safe for all threads.
 */
final class LineageZnodes {

  private static final String ACTION = "reach the list of snapshots";

  /**
   * How often a change is tried against concurrent changes, as when many clones are made at once.
   */
  private static final int ATTEMPTS = 50;

  private static final int PAUSE_STEP_MILLIS = 5;

  private static final long RESPONSE_TIMEOUT_SECONDS = 10;

  private static final Logger log = LoggerFactory.getLogger(LineageZnodes.class);

  /** May be called more than once. */
  interface Change<T> {
    T prepare(LineageTransaction transaction) throws Exception;
  }

  private final CuratorFramework zookeeper;

  LineageZnodes(CuratorFramework zookeeper) {
    this.zookeeper = Objects.requireNonNull(zookeeper);
  }

  CompletableFuture<Lineage> fresh(VolumeId id) {
    // ZooKeeper keeps a client's requests in order, so the read needn't wait for the sync's answer.
    return sync()
        .thenCombine(
            get(LineageMembers.path(id)),
            (synced, znode) -> znode.map(Lineages::decode).orElseGet(() -> Lineage.plain(id)));
  }

  List<Lineage> all() {
    catchUp();
    List<String> paths =
        Znodes.children(zookeeper, LineageMembers.LINEAGES).stream()
            .map(id -> LineageMembers.LINEAGES + "/" + id)
            .toList();
    return Znodes.read(zookeeper, paths).stream().map(Lineages::decode).toList();
  }

  /** Commits a change that is prepared from the ensemble's current state. */
  <T> T change(Change<T> change) {
    catchUp();
    return withZooKeeper(
        () -> {
          for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            LineageTransaction transaction = new LineageTransaction(zookeeper);
            try {
              T result = change.prepare(transaction);
              if (transaction.commit()) {
                return result;
              }
            } catch (KeeperException.NoNodeException e) {
              log.debug("{} was deleted meanwhile; the next attempt says so", e.getPath());
            }
            Thread.sleep(ThreadLocalRandom.current().nextInt(attempt * PAUSE_STEP_MILLIS));
          }
          throw new LineageException(
              Reason.BUSY,
              "others changed the volume's snapshots " + ATTEMPTS + " times meanwhile; repeat");
        });
  }

  /** Syncs with the ensemble, so that the next read sees its current state. */
  void catchUp() {
    withZooKeeper(() -> sync().get());
  }

  /** Turns ZooKeeper's failures into {@link CatalogException}. */
  static <T> T withZooKeeper(Callable<T> requests) {
    return Znodes.withZooKeeper(ACTION, requests);
  }

  private CompletableFuture<Void> sync() {
    return withTimeout(QuorumSync.sendOnce(zookeeper));
  }

  private CompletableFuture<Optional<ChildData>> get(String znode) {
    return ask(
        (client, answer) ->
            client.getData(
                znode,
                false,
                (code, path, context, data, stat) -> {
                  switch (Code.get(code)) {
                    case OK -> answer.complete(Optional.of(new ChildData(znode, stat, data)));
                    case NONODE -> answer.complete(Optional.empty());
                    default -> answer.completeExceptionally(KeeperException.create(Code.get(code)));
                  }
                },
                null));
  }

  /**
   * Sends a request once. Curator would keep retrying it for minutes while ZooKeeper is
   * unavailable.
   */
  private <T> CompletableFuture<T> ask(BiConsumer<ZooKeeper, CompletableFuture<T>> request) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    try {
      request.accept(zookeeper.getZookeeperClient().getZooKeeper(), answer);
    } catch (Exception e) {
      answer.completeExceptionally(e);
    }
    return withTimeout(answer);
  }

  private static <T> CompletableFuture<T> withTimeout(CompletableFuture<T> answer) {
    return answer
        .orTimeout(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(unavailable(failure)));
  }

  private static CatalogException unavailable(Throwable cause) {
    return Znodes.failure(ACTION, cause);
  }
}
