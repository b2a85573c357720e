package io.sandrift.server.store.sync;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.store.checksum.ChecksummedFile;
import io.sandrift.server.store.checksum.StaleChecksumMap;
import io.sandrift.server.store.file.Threads;
import io.sandrift.server.store.slot.SlotPool;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background thread that limits how much data a power cut leaves unverified, that is, with
 * checksums that may be outdated. A region of a file is marked as at risk before it is written.
 * This thread clears the {@link StaleChecksumMap} marks of regions that weren't written for a
 * minute, and makes the records of damaged blocks durable. It also flushes snapshot layers that
 * have pending blocks (new blocks that no flush has synced yet), for hosts that never flush. It
 * sleeps when there is no such work.
 */
public final class ChecksumMarkClearer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ChecksumMarkClearer.class);

  /** Minimum time between runs, so that one sync records many damaged blocks. */
  private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The kernel has written most pages back by then, so that the syncs cost little. */
  private static final long CLEARING_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Supplier<List<SlotPool>> pools;
  private final Syncer syncer;
  private final BooleanSupplier maintainVolumes;
  private final Thread thread = new Thread(this::run, "store-marks");
  private final Map<ChecksummedFile, Long> savedFinds = new HashMap<>();
  private volatile boolean isClosed;

  /** Whether a clearing is planned. */
  private volatile boolean hasWork = true;

  /** Whether a run is needed before that, to save new damage. */
  private volatile boolean isUrgent;

  /**
   * @param maintainVolumes returns whether it is to be called again
   */
  public ChecksumMarkClearer(
      Supplier<List<SlotPool>> pools, Syncer syncer, BooleanSupplier maintainVolumes) {
    this.maintainVolumes = maintainVolumes;
    this.pools = pools;
    this.syncer = syncer;
    thread.setDaemon(true);
  }

  public void start() {
    thread.start();
  }

  /** Plans a clearing. Cheap enough for every write. */
  public void wake() {
    if (!hasWork) {
      hasWork = true;
      LockSupport.unpark(thread);
    }
  }

  /** Also has new damage saved within a second. */
  public void wakeNow() {
    hasWork = true;
    isUrgent = true;
    LockSupport.unpark(thread);
  }

  public boolean isIdle() {
    return !hasWork;
  }

  private void run() {
    long lastClearing = System.nanoTime();
    long lastRun = lastClearing;
    while (!isClosed && !syncer.isFailed()) {
      long now = System.nanoTime();
      long due = isUrgent ? lastRun + MIN_INTERVAL_NANOS : lastClearing + CLEARING_NANOS;
      if (!hasWork && !isUrgent) {
        LockSupport.park();
        lastClearing = System.nanoTime();
      } else if (due - now > 0) {
        LockSupport.parkNanos(due - now);
      } else {
        boolean clears = now - lastClearing >= CLEARING_NANOS;
        isUrgent = false;
        runOnce(clears);
        lastRun = System.nanoTime();
        lastClearing = clears ? lastRun : lastClearing;
      }
    }
  }

  public synchronized void runOnce(boolean clears) {
    if (clears) {
      hasWork = false;
      if (maintainVolumes.getAsBoolean()) {
        wake();
      }
      try {
        syncer.syncInherited(); // which opens them, so that their marks are cleared too
      } catch (IOException e) {
        return; // the syncer has logged it
      }
    }
    for (SlotPool pool : pools.get()) {
      pool.openFiles()
          .forEach(
              (index, file) -> {
                try {
                  long finds = file.foundBlocks();
                  if (finds != savedFinds.getOrDefault(file, 0L)) {
                    savedFinds.put(file, finds);
                    file.upkeep().saveDamage();
                  }
                  if (clears && !isClosed) {
                    file.upkeep()
                        .clearIdleMarks(() -> syncer.syncFiles(Map.of(pool, Set.of(index))));
                  }
                } catch (IOException | RuntimeException e) {
                  FaultHandler.reportIfBug("Making checksums durable", e);
                  LOG.error(
                      "the checksums of {} can't be made durable; check the disk",
                      pool.path(index),
                      e);
                  if (file.upkeep().hasSyncFailed()) {
                    syncer.failed(e);
                  }
                }
                if (clears && file.upkeep().hasMarks()) {
                  wake();
                }
              });
    }
  }

  @Override
  public void close() {
    isClosed = true;
    LockSupport.unpark(thread);
    Threads.join(thread);
  }
}
