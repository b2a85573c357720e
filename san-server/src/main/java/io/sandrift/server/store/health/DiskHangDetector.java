package io.sandrift.server.store.health;

import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.EndListener;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Stage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Detects a hung disk: reads, writes or syncs are in flight, and none of them completes in time. A
 * long queue that makes progress isn't a hang, even if it is the kernel's queue: see {@link
 * #noteDeviceWrites}.
 *
 * <p>A ZFS pool shows no device, and always gets {@link #BUSY_TIMEOUT}. A plain directory, like the
 * data directory, gets {@link #HANG_TIMEOUT}. A request that was already sent to a hung disk waits
 * for that disk.
 */
public final class DiskHangDetector {

  /** A disk is hung when none of its reads, or none of its writes, has ended for this long. */
  private static final Duration HANG_TIMEOUT = Duration.ofSeconds(1);

  /** How long I/O may wait behind the kernel's writeback, while the device completes that. */
  private static final Duration BUSY_TIMEOUT = Duration.ofSeconds(10);

  /** Counts the started and the completed operations of one kind. Any thread may call it. */
  public static final class Progress {
    private final LongAdder begun = new LongAdder();
    private final LongAdder ended = new LongAdder();
    private final long timeout;
    private long seenEnded = -1;
    private long movedAt;

    /** The largest factor since the last progress, so that a timeout doesn't shrink. */
    private int largestStretch = 1;

    /** A counter that isn't checked for hangs. */
    public static Progress unwatched() {
      return new Progress(HANG_TIMEOUT);
    }

    private Progress(Duration timeout) {
      this.timeout = timeout.toNanos();
    }

    void begin() {
      begun.increment();
    }

    void end() {
      ended.increment();
    }

    public boolean isBusy() {
      return inFlight() > 0;
    }

    public long inFlight() {
      long endedNow = ended.sum(); // first, so that work which ends meanwhile hides no other
      return begun.sum() - endedNow;
    }

    private boolean moves(long now, boolean isDeviceWriting, int stretch) {
      long endedNow = ended.sum();
      if (endedNow != seenEnded || begun.sum() == endedNow) {
        seenEnded = endedNow;
        movedAt = now;
        largestStretch = 1;
      }
      largestStretch = Math.max(largestStretch, stretch);
      long allowed =
          Math.max(
              isDeviceWriting ? BUSY_TIMEOUT.toNanos() : 0,
              largestStretch * HANG_TIMEOUT.toNanos());
      return now - movedAt <= Math.max(timeout, allowed);
    }
  }

  /**
   * The reads that don't complete within the submitting call. On an added disk, that is all of
   * them.
   */
  final Progress reads = new Progress(HANG_TIMEOUT);

  /** An added disk's reads that wait on its threads: cached reads still complete during a hang. */
  public final Progress misses = new Progress(HANG_TIMEOUT);

  public final Progress writes = new Progress(HANG_TIMEOUT);

  /** A healthy disk with much to write back takes its time. */
  final Progress syncs = new Progress(Duration.ofSeconds(30));

  /** Each thread's calls of the store. One may hang while the others continue. */
  private final Map<Thread, Progress> callers = new ConcurrentHashMap<>();

  // Guarded by this.
  private long deviceWrites;
  private long seenDeviceWrites;
  private OptionalLong deviceWroteAt = OptionalLong.empty();

  /**
   * Tells how many writes the block device has completed. On a slow disk, even a write to the page
   * cache may wait for seconds behind a large flush. That is no hang while this number grows.
   */
  public synchronized void noteDeviceWrites(long count) {
    deviceWrites = count;
  }

  /** Whether reads, writes or syncs are in progress. */
  public boolean isBusy() {
    return reads.isBusy() || writes.isBusy() || syncs.isBusy();
  }

  /** Whether anything waits for a sync. */
  public boolean isSyncing() {
    return syncs.isBusy();
  }

  /**
   * Submits a request, and watches the call. The caller must watch any work that continues after
   * the call returns.
   */
  public void submit(Stage store, BlockRequest request) {
    Progress calls =
        callers.computeIfAbsent(Thread.currentThread(), any -> new Progress(HANG_TIMEOUT));
    calls.begin();
    try {
      store.submit(request);
    } finally {
      calls.end();
    }
  }

  /** Submits a read, and watches it to its end. */
  public void read(Stage store, BlockRequest request) {
    Read read = new Read();
    request.onEnd(read);
    submit(store, request);
    read.submitted();
  }

  private final class Read implements EndListener {
    private final Thread submitter = Thread.currentThread();

    /** Only the submitter uses it, like the field below. */
    private boolean isSubmitting = true;

    private boolean hasEndedAtOnce;

    void submitted() {
      isSubmitting = false;
      if (!hasEndedAtOnce) {
        reads.begin();
      }
    }

    @Override
    public void ended(BlockRequest request, IoStatus status) {
      if (Thread.currentThread().equals(submitter) && isSubmitting) {
        hasEndedAtOnce = true;
      } else {
        reads.end();
      }
      request.end(status);
    }
  }

  /** Whether all I/O makes progress. To be called several times a second. */
  public synchronized boolean isMakingProgress(long now, int stretch) {
    callers.keySet().removeIf(thread -> !thread.isAlive());
    if (deviceWrites != seenDeviceWrites) {
      seenDeviceWrites = deviceWrites;
      deviceWroteAt = OptionalLong.of(now);
    }
    boolean isDeviceWriting =
        deviceWroteAt.isPresent() && now - deviceWroteAt.getAsLong() <= HANG_TIMEOUT.toNanos();
    boolean allMove = true;
    for (Progress calls : callers.values()) {
      allMove &= calls.moves(now, isDeviceWriting, stretch);
    }
    for (Progress kind : List.of(reads, misses, writes, syncs)) {
      allMove &= kind.moves(now, isDeviceWriting, stretch);
    }
    return allMove;
  }
}
