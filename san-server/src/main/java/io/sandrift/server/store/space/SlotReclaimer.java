package io.sandrift.server.store.space;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.store.file.Threads;
import io.sandrift.server.store.health.BackgroundThrottle;
import io.sandrift.server.store.index.IndexDatabase;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.server.store.sync.Syncer;
import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that prepares freed slots (fixed-size areas of the store's data files) for reuse by
 * another volume. It first makes the deletion of the old map entry durable, then clears the slot,
 * then makes that durable. In any other order, a power cut could expose one volume's bytes in
 * another.
 *
 * <p>Clearing punches a hole, which returns the space to the file system. Without hole support, it
 * overwrites nonzero data with zeros. The backlog is one bit for each slot in its {@link SlotPool},
 * however much is deleted. A slot that a failed sync may have concerned is tested first.
 *
 * <p>A merge of snapshot layers frees slots in the order of the volume, and so scattered over their
 * file. By its end, most of their neighbours are free too, and one hole for many slots costs a
 * fraction of one for each. So the thread waits for that, unless the disk is idle or short of
 * space.
 */
public final class SlotReclaimer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(SlotReclaimer.class);

  /** Maximum zeros written for one sync, to keep the sync short. Holes don't count. */
  private static final int MAX_ZEROS_BYTES = 8 << 20;

  /** The delay after a failed attempt. */
  private static final long RETRY_MILLIS = 1000;

  private static final int HOLE_BYTES = 16 << 20;
  private static final int BUSY_HOLE_BYTES = 2 << 20;
  private static final int ZEROS_BYTES = 64 << 10;

  /** The longest wait for more slots after a batch, so that one sync serves them all. */
  private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** The longest wait for the end of the merges. */
  private static final Duration MAX_MERGE_WAIT = Duration.ofSeconds(30);

  private static final long MERGE_POLL_MILLIS = 100;

  private final Syncer syncer;
  private final BooleanSupplier hasAmpleSpace;
  private final AtomicInteger merges = new AtomicInteger();
  private final BackgroundThrottle throttle;
  private final List<SlotPool> pools = new CopyOnWriteArrayList<>();
  private final Semaphore work = new Semaphore(0);
  private final Thread thread = new Thread(this::run, "store-reclaim");
  private volatile boolean isClosed;

  @SuppressWarnings("ThreadPriorityCheck") // a hint to the scheduler; nothing depends on it
  public SlotReclaimer(Syncer syncer, BackgroundThrottle throttle, BooleanSupplier hasAmpleSpace) {
    this.hasAmpleSpace = hasAmpleSpace;
    this.throttle = throttle;
    this.syncer = syncer;
    thread.setDaemon(true);
    thread.setPriority(Thread.MIN_PRIORITY);
  }

  public void start() {
    thread.start();
  }

  /** Starts reclaiming a pool's freed slots. */
  public void add(SlotPool slots) {
    pools.add(slots);
    wake();
  }

  /** Says that slots were freed. */
  public void wake() {
    if (work.availablePermits() == 0) {
      work.release();
    }
  }

  /** Runs a pass that merges layers, on the calling thread, and returns its result. */
  public boolean duringMerge(BooleanSupplier pass) {
    merges.incrementAndGet();
    try {
      return pass.getAsBoolean();
    } finally {
      merges.decrementAndGet();
    }
  }

  private void run() {
    try {
      while (!isClosed) {
        work.acquire();
        awaitMerges();
        work.drainPermits();
        for (SlotPool slots : pools) {
          reclaim(slots);
        }
      }
    } catch (InterruptedException e) {
      FaultHandler.report("The thread that clears freed slots", e);
    }
  }

  private void awaitMerges() throws InterruptedException {
    long end = System.nanoTime() + MAX_MERGE_WAIT.toNanos();
    while (merges.get() > 0
        && !isClosed
        && end - System.nanoTime() > 0
        && throttle.isDiskBusy(System.nanoTime())
        && hasAmpleSpace.getAsBoolean()) {
      TimeUnit.MILLISECONDS.sleep(MERGE_POLL_MILLIS);
    }
  }

  /**
   * Clears freed slots file by file, until none are left. After a failed sync the disk's contents
   * are unknown, so no slot is reused until the next start.
   */
  private void reclaim(SlotPool slots) throws InterruptedException {
    while (!isClosed && !syncer.isFailed()) {
      BitSet freed = slots.takeFreed();
      if (freed == null) {
        return;
      }
      int file = slots.fileIndexOf(freed.nextSetBit(0));
      BitSet cleared = new BitSet();
      long began = System.nanoTime();
      try {
        syncer.syncIndex();
        clear(slots, freed, cleared);
        syncer.syncFiles(Map.of(slots, Set.of(file)));
        slots.addClean(cleared);
        freed.andNot(cleared);
        slots.putBack(freed);
        LockSupport.parkNanos(Math.min(GATHER_NANOS, 2 * (System.nanoTime() - began)));
      } catch (IOException | RocksDBException | RuntimeException | Error e) {
        slots.putBack(freed);
        FaultHandler.reportIfBug("Clearing freed slots", e);
        if (!(e instanceof RocksDBException index) || !IndexDatabase.isNoSpace(index)) {
          LOG.error(
              "{} freed slots of {} can't be cleared now, and stay out of use until they are",
              freed.cardinality(),
              slots.path(file),
              e);
        }
        if (!syncer.isFailed()) {
          TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
          wake();
        }
        // Move on to the other files, since this failure may be permanent.
        return;
      } finally {
        slots.saveTests();
      }
    }
  }

  /**
   * Clears as many slots as one sync may serve; on a busy disk in small steps, with pauses. It
   * takes the slots that it retires out of {@code freed}.
   */
  private void clear(SlotPool slots, BitSet freed, BitSet cleared) throws IOException {
    int slotBytes = slots.slotBytes();
    int most = Math.max(1, MAX_ZEROS_BYTES / slotBytes);
    int overwritten = 0;
    for (int slot = freed.nextSetBit(0); slot >= 0 && !isClosed; slot = freed.nextSetBit(slot)) {
      long began = System.nanoTime();
      if (slots.nextSuspect(slot) == slot) {
        if (overwritten++ >= most) {
          return;
        }
        if (!slots.test(slot)) {
          LOG.warn(
              "slot {} in {} has a sector that can't be written, and is no longer used; replace the disk",
              slot,
              slots.path(slots.fileIndexOf(slot)));
          freed.clear(slot);
          continue;
        }
      }
      int perHole =
          Math.max(1, (throttle.isDiskBusy(began) ? BUSY_HOLE_BYTES : HOLE_BYTES) / slotBytes);
      int end = Math.min(slot + perHole, freed.nextClearBit(slot));
      int suspect = slots.nextSuspect(slot + 1);
      end = suspect < 0 ? end : Math.min(end, suspect);
      long length = (long) (end - slot) * slotBytes;
      if (slots.isPunched(slot, length) || slots.punch(slot, 0, length)) {
        throttle.pauseAfterStep(began);
      } else if (overwritten < most) {
        end = slot + 1;
        overwrite(slots, slot);
        overwritten++;
      } else {
        return;
      }
      cleared.set(slot, end);
      slot = end;
    }
  }

  private void overwrite(SlotPool slots, int slot) throws IOException {
    for (int at = 0; at < slots.slotBytes(); at += ZEROS_BYTES) {
      long began = System.nanoTime();
      slots.overwrite(slot, at, Math.min(ZEROS_BYTES, slots.slotBytes() - at));
      throttle.pauseAfterStep(began);
    }
  }

  /** Ends after the step in progress and its sync; what waits is found again at the next start. */
  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      work.release();
      Threads.join(thread);
    }
  }
}
