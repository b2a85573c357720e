package io.sandrift.acceptance;

import io.sandrift.client.BlockDevice;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads at random without a pause, on its own thread, and checks that each read returns
 * the last written data. Nothing else may use its part of the device.
 */
public final class VerifiedLoad implements AutoCloseable {

  private static final int BLOCK = 4096;
  private static final int PLACES = 1024;

  /** Longer than a device waits for any answer. */
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  private final BlockDevice device;
  private final Duration patience;
  private final long base;
  private final Random random;
  private final long[] versions = new long[PLACES];
  private final Thread thread;
  private volatile boolean isStopped;
  private volatile long pauseNanos;
  private volatile long operations;
  private volatile long longestNanos;
  private volatile @Nullable Throwable failure;

  private VerifiedLoad(BlockDevice device, int part, long seed, Duration patience) {
    this.device = device;
    this.patience = patience;
    this.base = (long) part * PLACES * BLOCK;
    this.random = new Random(seed);
    this.thread = new Thread(this::run, "verified-load");
    thread.setDaemon(true);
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
    return start(device, part, seed, PATIENCE);
  }

  /**
   * As {@link #start(BlockDevice, int, long)}.
   *
   * @param patience how long the last operation may take when the load is ended
   */
  public static VerifiedLoad start(BlockDevice device, int part, long seed, Duration patience) {
    VerifiedLoad load = new VerifiedLoad(device, part, seed, patience);
    load.thread.start();
    return load;
  }

  /** Pauses after each operation from now on, for a test that mostly waits for something else. */
  public VerifiedLoad paced() {
    pauseNanos = Duration.ofMillis(10).toNanos();
    return this;
  }

  /** How many reads and writes have ended. */
  public long operations() {
    return operations;
  }

  /** The longest duration of a read or write. */
  public double longestMillis() {
    return longestNanos / 1e6;
  }

  /** The first failure, or null: an I/O error, or a block that differs from the written data. */
  public @Nullable Throwable failure() {
    return failure;
  }

  /** Stops the load, reads everything once more, and throws any failure. */
  @Override
  public void close() throws Exception {
    isStopped = true;
    thread.join(patience.toMillis());
    if (thread.isAlive()) {
      AssertionError hangs =
          new AssertionError(
              "a read or write has no answer after %s, and %d have ended"
                  .formatted(patience, operations));
      hangs.setStackTrace(thread.getStackTrace());
      throw hangs;
    }
    if (failure != null) {
      throw new AssertionError("after " + operations + " operations", failure);
    }
    if (operations == 0) {
      throw new AssertionError("nothing was read or written");
    }
    verify(0, PLACES);
  }

  private void run() {
    try {
      while (!isStopped) {
        int place = random.nextInt(PLACES);
        long begun = System.nanoTime();
        if (random.nextBoolean()) {
          versions[place]++;
          device.write(base + (long) place * BLOCK, stamped(place));
        } else {
          verify(place, 1);
        }
        longestNanos = Math.max(longestNanos, System.nanoTime() - begun);
        operations++;
        LockSupport.parkNanos(pauseNanos);
      }
    } catch (Throwable e) {
      failure = e;
    }
  }

  private void verify(int first, int count) throws Exception {
    ByteBuffer all = ByteBuffer.allocate(count * BLOCK);
    device.read(base + (long) first * BLOCK, all);
    for (int place = first; place < first + count; place++) {
      ByteBuffer read = all.clear().slice((place - first) * BLOCK, BLOCK);
      if (!stamped(place).equals(read)) {
        throw new AssertionError(
            "place " + place + " has version " + read.getLong(0) + ", expected " + versions[place]);
      }
    }
  }

  private ByteBuffer stamped(int place) {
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
