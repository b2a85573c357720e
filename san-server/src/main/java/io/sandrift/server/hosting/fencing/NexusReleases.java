package io.sandrift.server.hosting.fencing;

import io.sandrift.load.fault.FaultHandler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.imps.CuratorFrameworkState;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the znodes of logins that have ended cleanly, in batches. Logins that end while a batch
 * is in progress share the next one, which takes two ZooKeeper requests. Safe for all threads.
 */
final class NexusReleases {
  private static final Logger LOG = LoggerFactory.getLogger(NexusReleases.class);

  private static final int MAX_BATCH = 500;

  /**
   * The maximum number of queued deletions. Beyond that, znodes are left behind, as after a crash.
   */
  private static final int MAX_WAITING = 100_000;

  private static final int MAX_ATTEMPTS = 60;
  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Runnable::run);

  private record Login(String path, long epoch) {}

  private final CuratorFramework zookeeper;

  /** Guarded by this, like the field below. */
  private final Queue<Login> waiting = new ArrayDeque<>();

  private boolean isBatchInProgress;

  NexusReleases(CuratorFramework zookeeper) {
    this.zookeeper = zookeeper;
  }

  /** Deletes the znode soon, unless a newer login has written it. */
  void release(String path, long epoch) {
    synchronized (this) {
      if (waiting.size() < MAX_WAITING) {
        waiting.add(new Login(path, epoch));
      }
      if (isBatchInProgress) {
        return;
      }
      isBatchInProgress = true;
    }
    nextBatch();
  }

  private void nextBatch() {
    Map<String, Long> epochs = takeWaiting();
    if (!epochs.isEmpty()) {
      attempt(epochs, MAX_ATTEMPTS);
    }
  }

  /** Reads anew each time: a znode that was deleted and made again may have the same version. */
  private void attempt(Map<String, Long> epochs, int left) {
    LoginZnodes.readBatch(zookeeper, new ArrayList<>(epochs.keySet()))
        .thenCompose(found -> deleteEnded(found, epochs))
        .whenComplete(
            (areGone, failure) -> {
              if (failure == null && areGone) {
                nextBatch();
              } else if (left == 1 || zookeeper.getState() != CuratorFrameworkState.STARTED) {
                LOG.debug("{} nexuses were not released", epochs.size(), failure);
                nextBatch();
              } else if (failure == null) {
                attempt(epochs, left - 1);
              } else {
                AFTER_PAUSE.execute(() -> attempt(epochs, left - 1));
              }
            })
        .exceptionally(FaultHandler::endOfChain);
  }

  private synchronized Map<String, Long> takeWaiting() {
    Map<String, Long> epochs = new HashMap<>();
    while (epochs.size() < MAX_BATCH && !waiting.isEmpty()) {
      Login login = waiting.remove();
      epochs.merge(login.path, login.epoch, Math::max);
    }
    isBatchInProgress = !epochs.isEmpty();
    return epochs;
  }

  private CompletableFuture<Boolean> deleteEnded(List<ChildData> found, Map<String, Long> epochs) {
    return LoginZnodes.deleteAll(
        zookeeper,
        found.stream()
            .filter(login -> epochs.getOrDefault(login.getPath(), 0L) == login.getStat().getMzxid())
            .toList());
  }
}
