package io.sandrift.volume.partition;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.UnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.imps.CuratorFrameworkState;
import org.jspecify.annotations.Nullable;

/**
 * Writes changes of single partitions' entries to the partition maps in ZooKeeper, in batches and
 * by compare-and-set. Each server has one instance. Safe for all threads; doesn't block.
 *
 * <p>A volume has at most one write in flight, which carries all changes that waited for it.
 * Volumes are served in the order in which they were queued, except that volumes with a failover go
 * first, because their partitions have no primary.
 */
public final class PartitionStateWriter {

  static final int MAX_WRITES = 32;

  /** The timeout of a change, including its time in the queue and all its attempts. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final CuratorFramework zookeeper;
  private final Executor callers;

  // Guarded by this. The lock is never held while a follower is notified or a future is
  // completed.
  private final Map<PartitionMapFollower, List<PartitionStateChange>> waiting =
      new LinkedHashMap<>();
  private final Set<PartitionMapFollower> withTakeover = new LinkedHashSet<>();
  private final Set<PartitionMapFollower> writing = new HashSet<>();
  private boolean isDispatching;

  /**
   * @param zookeeper the client that the followers use
   * @param callers the thread that asks for changes. A write begins after the work that is queued
   *     there, so that a volume's partitions share it: each write causes a notification to every
   *     server
   */
  public PartitionStateWriter(CuratorFramework zookeeper, Executor callers) {
    this.zookeeper = zookeeper;
    this.callers = callers;
  }

  /**
   * Replaces an entry if its epoch is still the one before the epoch of {@code to}.
   *
   * @return the resulting map, whichever server changed the entry; the follower has adopted it.
   *     Fails with {@link CatalogException} if the volume is gone, or ZooKeeper hasn't answered
   *     within five seconds; in that case the change may still be made, even later
   */
  public CompletableFuture<PartitionMap> change(
      PartitionMapFollower follower, int partition, PartitionState to) {
    if (zookeeper.getState() == CuratorFrameworkState.STOPPED) {
      return CompletableFuture.failedFuture(new UnavailableException("this server is stopping"));
    }
    PartitionStateChange change =
        new PartitionStateChange(partition, to, new CompletableFuture<>());
    enqueue(follower, change);
    try {
      callers.execute(this::dispatch);
    } catch (RejectedExecutionException stopping) {
      dispatch();
    }
    return follower.znodes().within(TIMEOUT, change.outcome());
  }

  private synchronized void enqueue(PartitionMapFollower volume, PartitionStateChange change) {
    if (change.isTakeoverIn(volume.current())) {
      withTakeover.add(volume);
    }
    List<PartitionStateChange> changes =
        waiting.computeIfAbsent(volume, first -> new ArrayList<>());
    changes.removeIf(PartitionStateChange::isDone);
    changes.add(change);
  }

  /**
   * Starts as many batches as the limit allows. A single loop does this, so batches that fail at
   * once don't recurse.
   */
  private void dispatch() {
    synchronized (this) {
      if (isDispatching) {
        return;
      }
      isDispatching = true;
    }
    for (MapWriteBatch batch = nextBatch(); batch != null; batch = nextBatch()) {
      batch.begin();
    }
  }

  private synchronized @Nullable MapWriteBatch nextBatch() {
    if (writing.size() < MAX_WRITES) {
      for (Set<PartitionMapFollower> queue : List.of(withTakeover, waiting.keySet())) {
        for (PartitionMapFollower volume : queue) {
          if (writing.add(volume)) {
            return new MapWriteBatch(volume, takeWaiting(volume));
          }
        }
      }
    }
    isDispatching = false;
    return null;
  }

  private synchronized List<PartitionStateChange> takeWaiting(PartitionMapFollower volume) {
    withTakeover.remove(volume);
    return Objects.requireNonNullElse(waiting.remove(volume), List.of());
  }

  /** One write for a volume, with its retries. Its steps run one after the other, on any thread. */
  private final class MapWriteBatch {
    private final PartitionMapFollower volume;
    private final List<PartitionStateChange> changes;

    MapWriteBatch(PartitionMapFollower volume, List<PartitionStateChange> changes) {
      this.volume = volume;
      this.changes = new ArrayList<>(changes);
    }

    void begin() {
      // Read first if a change doesn't fit, because the caller may be ahead of the follower.
      StoredMap known = volume.stored();
      boolean allFit = changes.stream().allMatch(change -> change.fits(known.map().entries()));
      (known.isRead() && allFit ? write() : readAndWrite())
          .whenComplete(this::end)
          .exceptionally(FaultHandler::endOfChain);
    }

    private CompletableFuture<PartitionMap> readAndWrite() {
      changes.addAll(takeWaiting(volume));
      return volume.readLatest().thenCompose(done -> write());
    }

    private CompletableFuture<PartitionMap> write() {
      StoredMap from = volume.stored();
      List<PartitionState> entries = new ArrayList<>(from.map().entries());
      changes.removeIf(PartitionStateChange::isDone);
      for (PartitionStateChange change : changes) {
        if (change.fits(entries)) {
          entries.set(change.partition(), change.to());
        }
      }
      if (entries.equals(from.map().entries())) {
        return CompletableFuture.completedFuture(from.map());
      }
      StoredMap to = from.next(entries);
      return volume
          .znodes()
          .write(from, to)
          .thenCompose(isWritten -> isWritten ? written(to) : readAndWrite());
    }

    private CompletableFuture<PartitionMap> written(StoredMap map) {
      volume.adopt(map);
      return CompletableFuture.completedFuture(volume.current());
    }

    private void end(PartitionMap map, @Nullable Throwable failure) {
      for (PartitionStateChange change : changes) {
        if (failure == null) {
          change.outcome().complete(map);
        } else {
          change.outcome().completeExceptionally(failure);
        }
      }
      synchronized (PartitionStateWriter.this) {
        writing.remove(volume);
      }
      dispatch();
    }
  }
}
