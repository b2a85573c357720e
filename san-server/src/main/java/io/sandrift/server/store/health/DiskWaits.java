package io.sandrift.server.store.health;

import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.store.health.DiskMeter.Kind;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records each wait for one disk in the right counters. A caller says what kind of wait it has, and
 * this class alone decides how that counts for the {@link DiskHangDetector}, which detects hangs,
 * and for the {@link DiskMeter}, which measures how busy the disk is. Safe for all threads.
 */
public final class DiskWaits {

  /** A read that the page cache doesn't answer. */
  public final Wait miss;

  /** A write on its way to the page cache. */
  public final Wait write;

  /** A write that is held back, or left to the store's threads. */
  public final Wait slowWrite;

  /** Work that may have to wait for a sync, and so may take long. */
  public final Wait behindSync;

  /**
   * The same for a write that hang detection counts already. The {@link WriteProbe} then keeps the
   * disk from looking hung.
   */
  public final Wait writeBehindSync;

  /** A record on its way to the write log. */
  public final Wait logRecord;

  /** A sync that the store or the ledger makes. */
  public final Wait sync;

  public DiskWaits(
      DiskHangDetector watch,
      DiskHangDetector.Progress misses,
      DiskMeter meter,
      Runnable wakeProbe) {
    Runnable nothing = () -> {};
    miss = new Wait(misses, meter, Kind.READ, nothing);
    write = new Wait(watch.writes, meter, null, nothing);
    slowWrite = new Wait(null, meter, Kind.WRITE, nothing);
    behindSync = new Wait(watch.syncs, meter, null, nothing);
    writeBehindSync = new Wait(watch.syncs, meter, null, wakeProbe);
    logRecord = new Wait(watch.syncs, meter, Kind.SYNC, wakeProbe);
    sync = new Wait(null, meter, Kind.SYNC, nothing);
  }

  /** One kind of wait. */
  public static final class Wait {
    public static final Wait UNCOUNTED = new Wait(null, new DiskMeter(), null, () -> {});

    private final DiskHangDetector.@Nullable Progress watched;
    private final DiskMeter meter;
    private final @Nullable Kind timed;
    private final Runnable onBegin;

    private Wait(
        DiskHangDetector.@Nullable Progress watched,
        DiskMeter meter,
        @Nullable Kind timed,
        Runnable onBegin) {
      this.watched = watched;
      this.meter = meter;
      this.timed = timed;
      this.onBegin = onBegin;
    }

    public void begin() {
      if (watched != null) {
        watched.begin();
      }
      onBegin.run();
      if (timed != null) {
        meter.begin(timed);
      }
    }

    public void end() {
      if (timed != null) {
        meter.end(timed);
      }
      if (watched != null) {
        watched.end();
      }
    }

    /** Counts from now until the request ends. */
    public void until(BlockRequest request) {
      begin();
      request.onEnd(
          (same, status) -> {
            end();
            same.end(status);
          });
    }

    /** Counts from now until the result is called. */
    public IoCompletion until(IoCompletion completion) {
      begin();
      return status -> {
        end();
        completion.done(status);
      };
    }

    /** The same work, counted each time that it runs. */
    public Consumer<IoCompletion> during(Consumer<IoCompletion> work) {
      return completion -> work.accept(until(completion));
    }
  }
}
