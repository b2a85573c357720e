package io.sandrift.acceptance;

import static org.awaitility.Awaitility.await;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.Initiator;
import io.sandrift.load.Seeds;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads at random on its own thread. No request may fail, and each read must return the
 * last written data. Nothing else may use its part of the device.
 *
 * <p>It works in steps. With {@link #start}, a step is one read or write. With {@link #mixed}, it
 * is a batch of parallel writes and of reads, now and then with an unmap or a flush.
 */
public final class VerifiedLoad implements AutoCloseable {

  private static final int BLOCK = 4096;
  private static final int PLACES = 1024;
  private static final int MIXED_PLACES = 256;
  private static final int MIXED_DEPTH = 8;

  /** Longer than a device waits for any answer. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(90);

  private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(3);

  /** Where the blocks lie that the load uses. */
  private record Layout(long firstByte, long spacingBytes, int places) {
    long offsetOf(int place) {
      return firstByte + place * spacingBytes;
    }
  }

  private final BlockDevice device;
  private final Layout layout;
  private final long seed;
  private final Duration timeout;

  /** A mixed load has one, and closes it with the device. */
  private final @Nullable Initiator initiator;

  private final Random random;

  /** The version last written to each place; 0 for zeros. The thread owns it while it runs. */
  private final long[] versions;

  private final Thread thread = new Thread(this::run, "verified-load");
  private long lastVersion;
  private boolean isVerified;
  private volatile boolean isStopped;
  private volatile long pauseNanos;
  private volatile long steps;
  private volatile long longestNanos;
  private volatile @Nullable Throwable failure;

  private VerifiedLoad(
      BlockDevice device,
      Layout layout,
      long seed,
      Duration timeout,
      @Nullable Initiator initiator) {
    this.device = device;
    this.layout = layout;
    this.seed = seed;
    this.timeout = timeout;
    this.initiator = initiator;
    this.random = new Random(seed);
    this.versions = new long[layout.places()];
  }

  public static VerifiedLoad start(BlockDevice device, long seed) {
    return start(device, 0, seed);
  }

  /**
   * As {@link #start(BlockDevice, long)}.
   *
   * @param part which run of 4 MiB of the device is used, from 0; nothing was written there before
   */
  public static VerifiedLoad start(BlockDevice device, int part, long seed) {
    return start(device, part, seed, ANSWER_TIMEOUT);
  }

  /**
   * As {@link #start(BlockDevice, int, long)}.
   *
   * @param timeout how long the last step may take when the load is ended
   */
  static VerifiedLoad start(BlockDevice device, int part, long seed, Duration timeout) {
    Layout layout = new Layout((long) part * PLACES * BLOCK, BLOCK, PLACES);
    return new VerifiedLoad(device, layout, seed, timeout, null).started();
  }

  /**
   * Starts a load on one block in each of the first MiB of a new device.
   *
   * @param pause between two steps
   */
  public static VerifiedLoad spread(BlockDevice device, int mebibytes, Duration pause, long seed) {
    Layout layout = new Layout(0, TestVolume.MIB, mebibytes);
    return new VerifiedLoad(device, layout, seed, PROGRESS_TIMEOUT, null).paced(pause).started();
  }

  /** Starts a load all over the first bytes of a device. It closes the device and its initiator. */
  public static VerifiedLoad mixed(Initiator initiator, BlockDevice device, long bytes) {
    Layout layout = new Layout(0, bytes / MIXED_PLACES / BLOCK * BLOCK, MIXED_PLACES);
    return new VerifiedLoad(device, layout, Seeds.one(), PROGRESS_TIMEOUT, initiator).started();
  }

  private VerifiedLoad started() {
    thread.setDaemon(true);
    thread.start();
    return this;
  }

  /** Pauses after each step from now on, for a test that mostly waits for something else. */
  public VerifiedLoad paced() {
    return paced(Duration.ofMillis(isMixed() ? 100 : 10));
  }

  /** Pauses for so long after each step from now on. */
  public VerifiedLoad paced(Duration pause) {
    pauseNanos = pause.toNanos();
    return this;
  }

  /** How many steps have ended. */
  public long steps() {
    return steps;
  }

  /** The longest duration of a step. */
  public double longestMillis() {
    return longestNanos / 1e6;
  }

  /** The first failure, or null: an I/O error, or a block that differs from the written data. */
  public @Nullable Throwable failure() {
    return failure;
  }

  /** Returns when this many further steps have begun and succeeded. */
  public void awaitSteps(int count) {
    long until = steps + count;
    await("further steps of the load")
        .atMost(PROGRESS_TIMEOUT)
        .until(() -> steps > until || failure != null);
    requireNoFailure();
  }

  /** Lets the load end after its current step, and doesn't wait for that. */
  public void stop() {
    isStopped = true;
    LockSupport.unpark(thread);
  }

  /** Stops the load, reads everything once more, and throws any failure. */
  public void verify() throws Exception {
    isVerified = true;
    stop();
    thread.join(timeout.toMillis());
    if (thread.isAlive()) {
      AssertionError hangs =
          new AssertionError(
              "a request has no answer after %s, and %d steps have ended, seed %d"
                  .formatted(timeout, steps, seed));
      hangs.setStackTrace(thread.getStackTrace());
      throw hangs;
    }
    requireNoFailure();
    if (steps == 0 && lastVersion == 0) {
      throw new AssertionError("nothing was read or written");
    }
    int run = layout.spacingBytes() == BLOCK ? layout.places() : 1;
    for (int first = 0; first < layout.places(); first += run) {
      check(first, run);
    }
  }

  /** Calls {@link #verify}, unless the test has. */
  @Override
  public void close() throws Exception {
    try (Initiator owned = initiator;
        BlockDevice opened = isMixed() ? device : null) {
      if (!isVerified) {
        verify();
      }
    }
  }

  private boolean isMixed() {
    return initiator != null;
  }

  private void requireNoFailure() {
    if (failure != null) {
      throw new AssertionError("the load failed after " + steps + " steps, seed " + seed, failure);
    }
  }

  private void run() {
    try {
      for (int place = 0; isMixed() && place < layout.places(); place++) {
        write(place).get();
      }
      while (!isStopped) {
        long begun = System.nanoTime();
        if (isMixed()) {
          mixedStep();
        } else if (random.nextBoolean()) {
          write(anyPlace()).get();
        } else {
          check(anyPlace(), 1);
        }
        longestNanos = Math.max(longestNanos, System.nanoTime() - begun);
        steps++;
        LockSupport.parkNanos(pauseNanos);
      }
    } catch (Throwable e) {
      failure = e;
    }
  }

  private void mixedStep() throws Exception {
    CompletableFuture<?>[] writes = new CompletableFuture<?>[MIXED_DEPTH];
    int distance = layout.places() / MIXED_DEPTH;
    int first = random.nextInt(distance);
    for (int i = 0; i < MIXED_DEPTH; i++) {
      writes[i] = write(first + i * distance);
    }
    CompletableFuture.allOf(writes).get();
    if (random.nextInt(20) == 0) {
      int place = anyPlace();
      device.unmapAsync(layout.offsetOf(place), BLOCK).get();
      versions[place] = 0;
    }
    if (random.nextInt(10) == 0) {
      device.flushAsync().get();
    }
    for (int i = 0; i < MIXED_DEPTH; i++) {
      check(anyPlace(), 1);
    }
  }

  private int anyPlace() {
    return random.nextInt(layout.places());
  }

  private CompletableFuture<Void> write(int place) {
    versions[place] = ++lastVersion;
    return device.writeAsync(layout.offsetOf(place), expected(place));
  }

  /** Reads places that follow each other without a gap. */
  private void check(int first, int count) throws Exception {
    ByteBuffer all = ByteBuffer.allocate(count * BLOCK);
    device.read(layout.offsetOf(first), all);
    for (int place = first; place < first + count; place++) {
      ByteBuffer read = all.clear().slice((place - first) * BLOCK, BLOCK);
      if (!expected(place).equals(read)) {
        throw new AssertionError(
            "place %d has version %d, expected %d, seed %d"
                .formatted(place, read.getLong(0), versions[place], seed));
      }
    }
  }

  private ByteBuffer expected(int place) {
    ByteBuffer block = ByteBuffer.allocate(BLOCK);
    if (versions[place] == 0) {
      return block;
    }
    while (block.hasRemaining()) {
      block.putLong(versions[place]).putLong(place);
    }
    return block.flip();
  }
}
