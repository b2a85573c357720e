package io.sandrift.server.store;

import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.checksum.ChecksummedFile;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.slot.SlotPool;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background thread that syncs a store's checksum files whenever writes pause, and advances
 * each {@link SnapshotSeal}. After a power cut, only a durable checksum can tell a good block from
 * a corrupt one. Idle until it is started. Its methods are safe for all threads.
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

  private final ExtentStore store;
  private final Worker thread = new Worker("store-sums");
  private final OnDemandTask polls = thread.whileNeeded(() -> this.pause, this::poll);
  private final Set<LineageStore> toSeal = ConcurrentHashMap.newKeySet();
  private volatile Duration pause = PAUSE;
  private volatile boolean isStarted;
  private volatile boolean isWritten;

  /** Owned by the thread. */
  private long syncedNanos = System.nanoTime() - MIN_INTERVAL_NANOS;

  ChecksumSyncer(ExtentStore store) {
    this.store = store;
  }

  public void start() {
    isStarted = true;
  }

  /** Cheap enough for every write. */
  void wrote() {
    if (!isWritten && isStarted) {
      isWritten = true;
      polls.wake();
    }
  }

  void seal(LineageStore lineage, long number) {
    if (isStarted && toSeal.add(lineage)) {
      thread.execute(
          () -> {
            Duration rest = RETRY;
            try {
              if (hasNoUnverifiedBlocks(lineage)) {
                lineage.records().seal().raise(number, () -> prepareSeal(lineage));
                rest = Duration.ZERO;
              }
            } catch (StoreException | RocksDBException e) {
              LOG.debug("the snapshots of volume {} are sealed later", lineage.id(), e);
            } finally {
              thread.after(rest, () -> toSeal.remove(lineage));
            }
          });
    }
  }

  /** An unverified block may be good, so it must not be sealed: it would then count as damaged. */
  private boolean hasNoUnverifiedBlocks(LineageStore lineage) throws StoreException {
    StoreDamage damage = store.damage();
    return damage.unverifiedBlocks() == 0
        || (!damage.hasUnchecked() && damage.unverifiedUnits(lineage.id()).isEmpty());
  }

  private boolean prepareSeal(LineageStore lineage) {
    return store.hadFreeSpace()
        && store.isCacheTrusted()
        && lineage.flushAndWait() == IoStatus.OK
        && sync();
  }

  private boolean poll() {
    if (isWritten || System.nanoTime() - syncedNanos < MIN_INTERVAL_NANOS) {
      isWritten = false;
      return true;
    }
    long began = System.nanoTime();
    if (store.hadFreeSpace()) {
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
      for (SlotPool pool : store.slotPools()) {
        for (ChecksummedFile file : pool.openFiles().values()) {
          if (!store.syncer().isFailed()) {
            file.upkeep().syncChangedChecksums();
          }
        }
      }
    } catch (IOException e) {
      store.syncer().failed(e);
    }
    return !store.syncer().isFailed();
  }

  void close() {
    thread.close();
    thread.awaitEnd(Duration.ofSeconds(30));
  }
}
