package io.sandrift.server.store.sync;

import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.server.store.checksum.ChecksummedFile;
import io.sandrift.server.store.file.DiskSpace;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.server.store.slot.SlotPools;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background thread that syncs a store's checksum files whenever writes pause or on request,
 * and advances each {@link SnapshotSeal}. After a power cut, only a durable checksum can tell a
 * good block from a corrupt one. It only serves requests until it is started. Its methods are safe
 * for all threads.
 */
public final class ChecksumSyncer {

  private static final Logger LOG = LoggerFactory.getLogger(ChecksumSyncer.class);

  /** On a fast disk, this much time without a write counts as a pause. */
  private static final Duration PAUSE = Duration.ofMillis(50);

  /** The least time between two syncs, so that a trickle of writes doesn't pay for one each. */
  private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The delay before sealing is retried. It is long, since the search for unverified blocks reads
   * the index.
   */
  private static final Duration RETRY = Duration.ofSeconds(30);

  /** The longest time for which a requested sync is put off. */
  private static final Duration MAX_REST = Duration.ofSeconds(10);

  /** An unverified block may be good, so it must not be sealed: it would then count as damaged. */
  public interface Verification {
    boolean hasNoUnverifiedBlocks(VolumeId lineage) throws StoreException;
  }

  private final SlotPools pools;
  private final Syncer syncer;
  private final DiskSpace disk;
  private final Worker thread = new Worker("store-sums");
  private final OnDemandTask polls = thread.whileNeeded(() -> this.pause, this::poll);
  private final Set<SnapshotSeal> toSeal = ConcurrentHashMap.newKeySet();
  private volatile Duration pause = PAUSE;
  private volatile boolean isStarted;
  private volatile boolean isWritten;

  /** Owned by the thread. */
  private long syncedNanos = System.nanoTime() - MIN_INTERVAL_NANOS;

  // Owned by the thread.
  private final List<Consumer<Boolean>> requests = new ArrayList<>();
  private long restsUntilNanos = System.nanoTime();

  public ChecksumSyncer(SlotPools pools, Syncer syncer, DiskSpace disk) {
    this.pools = pools;
    this.syncer = syncer;
    this.disk = disk;
  }

  public void start() {
    isStarted = true;
  }

  /** Cheap enough for every write. */
  public void wrote() {
    if (!isWritten && isStarted) {
      isWritten = true;
      polls.wake();
    }
  }

  /**
   * Makes the checksums of all completed writes durable. That costs nothing if writes have paused.
   * On a busy disk, requests wait for each other, and share a sync.
   *
   * @param then gets false if that has failed or needs free space; not called once the store closes
   */
  public void syncSoon(Consumer<Boolean> then) {
    thread.execute(
        () -> {
          requests.add(then);
          if (requests.size() == 1) {
            thread.after(
                Duration.ofNanos(restsUntilNanos - System.nanoTime()), this::serveRequests);
          }
        });
  }

  private void serveRequests() {
    List<Consumer<Boolean>> served = List.copyOf(requests);
    requests.clear();
    long began = System.nanoTime();
    boolean isDone = disk.hadFreeSpace() ? sync() : isSynced();
    long ended = System.nanoTime();
    restsUntilNanos = ended + restAfter(Duration.ofNanos(ended - began)).toNanos();
    served.forEach(then -> then.accept(isDone));
  }

  /** Volumes share the files, so requested syncs get only a twentieth of a busy disk's time. */
  static Duration restAfter(Duration sync) {
    return Duration.ofNanos(Math.min(19 * sync.toNanos(), MAX_REST.toNanos()));
  }

  private boolean isSynced() {
    return pools.all().stream()
        .flatMap(pool -> pool.openFiles().values().stream())
        .noneMatch(file -> file.upkeep().hasUnsyncedChecksums());
  }

  /**
   * Raises a lineage's seal in the background.
   *
   * @param flush makes the lineage's data durable, or returns false
   */
  public void seal(
      VolumeId lineage,
      SnapshotSeal seal,
      long number,
      Verification verification,
      BooleanSupplier flush) {
    if (isStarted && toSeal.add(seal)) {
      thread.execute(
          () -> {
            Duration rest = RETRY;
            try {
              if (verification.hasNoUnverifiedBlocks(lineage)) {
                seal.raise(number, () -> disk.hadFreeSpace() && flush.getAsBoolean() && sync());
                rest = Duration.ZERO;
              }
            } catch (StoreException | RocksDBException e) {
              LOG.debug("the snapshots of volume {} are sealed later", lineage, e);
            } finally {
              thread.after(rest, () -> toSeal.remove(seal));
            }
          });
    }
  }

  private boolean poll() {
    if (isWritten || System.nanoTime() - syncedNanos < MIN_INTERVAL_NANOS) {
      isWritten = false;
      return true;
    }
    long began = System.nanoTime();
    if (disk.hadFreeSpace()) {
      sync();
    }
    syncedNanos = System.nanoTime();
    pause = pauseAfter(Duration.ofNanos(syncedNanos - began));
    return false;
  }

  /** On a slow disk, writes also stop while their hosts wait for it. That is no pause. */
  static Duration pauseAfter(Duration sync) {
    return Duration.ofNanos(
        Math.max(PAUSE.toNanos(), Math.min(2 * sync.toNanos(), MIN_INTERVAL_NANOS / 2)));
  }

  private boolean sync() {
    try {
      for (SlotPool pool : pools.all()) {
        for (ChecksummedFile file : pool.openFiles().values()) {
          if (!syncer.isFailed()) {
            file.upkeep().syncChangedChecksums();
          }
        }
      }
    } catch (IOException e) {
      syncer.failed(e);
    }
    return !syncer.isFailed();
  }

  public void close() {
    thread.close();
    thread.awaitEnd(Duration.ofSeconds(30));
  }
}
