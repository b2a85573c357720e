package io.sandrift.load.ensemble;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;

/**
 * Performs a quorum sync, which is the only way to be sure of reading ZooKeeper's current state.
 * After a quorum sync, a client's reads and watch events include every change that was committed
 * before the sync was sent. Safe for all threads.
 *
 * <p>ZooKeeper's own {@code sync} doesn't guarantee that. The leader answers it alone, so a leader
 * that was replaced during a pause answers from its old state. A quorum sync is a transaction
 * instead, which a majority must log. It holds only a check, so it changes no znode, fires no watch
 * and needs no right to write. It costs as much as a small write.
 *
 * <p>A session's requests are answered in order. So a read may be sent right behind {@link
 * #sendOnce}, if its answer is used only after the sync has succeeded.
 */
public final class QuorumSync {

  private static final int ANY_VERSION = -1;

  private QuorumSync() {}

  /**
   * Curator repeats the request while ZooKeeper is unreachable, perhaps for minutes. Doesn't block.
   */
  public static CompletableFuture<Void> send(CuratorFramework zookeeper) {
    CompletableFuture<Void> synced = new CompletableFuture<>();
    try {
      zookeeper
          .transaction()
          .inBackground((client, event) -> complete(synced, event.getResultCode()))
          .forOperations(zookeeper.transactionOp().check().forPath(Ensemble.ROOT));
    } catch (Exception e) {
      ZnodeRequests.keepInterrupt(e);
      synced.completeExceptionally(e);
    }
    return synced;
  }

  /** Fails with {@link KeeperException} if the connection is lost. Doesn't block. */
  public static CompletableFuture<Void> sendOnce(CuratorFramework zookeeper) {
    try {
      return sendOnce(zookeeper.getZookeeperClient().getZooKeeper());
    } catch (Exception e) {
      ZnodeRequests.keepInterrupt(e);
      return CompletableFuture.failedFuture(e);
    }
  }

  private static CompletableFuture<Void> sendOnce(ZooKeeper session) {
    CompletableFuture<Void> synced = new CompletableFuture<>();
    session.multi(
        List.of(Op.check(Ensemble.ROOT, ANY_VERSION)),
        (code, path, context, results) -> complete(synced, code),
        null);
    return synced;
  }

  /** Sends the request once, and waits for its answer. */
  public static void await(ZooKeeper session, Duration timeout)
      throws KeeperException, InterruptedException {
    try {
      sendOnce(session).get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof KeeperException refusal
          ? refusal
          : KeeperException.create(Code.SYSTEMERROR);
    } catch (TimeoutException e) {
      throw KeeperException.create(Code.OPERATIONTIMEOUT);
    }
  }

  /** A new cluster has no root yet. A check that fails for that reason is committed too. */
  private static void complete(CompletableFuture<Void> synced, int result) {
    Code code = Code.get(result);
    if (code == Code.OK || code == Code.NONODE) {
      synced.complete(null);
    } else {
      synced.completeExceptionally(KeeperException.create(code, Ensemble.ROOT));
    }
  }
}
