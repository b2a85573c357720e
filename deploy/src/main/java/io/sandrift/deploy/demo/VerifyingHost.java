package io.sandrift.deploy.demo;

import io.sandrift.client.BlockDevice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * A simulated host for the demo, which issues I/O at a steady rate, and compares each block that it
 * reads with what it wrote. One thread calls {@link #work}; any may call the rest.
 */
final class VerifyingHost {

  static final int BLOCK_BYTES = 32 << 10;
  static final int BLOCKS = 8;

  /** The blocks lie this far apart, so that each is in another partition. */
  static final int SPACING_BYTES = 256 << 10;

  private static final Duration PERIOD = Duration.ofMillis(105);
  private static final int REQUESTS_PER_WRITE = 16;
  static final double ASKED_MBITS = 8e-3 * BLOCK_BYTES / PERIOD.toMillis();

  /** What all hosts have measured. */
  static final class Tally {
    final LongAdder written = new LongAdder();
    final LongAdder verified = new LongAdder();
    final LongAdder wrong = new LongAdder();
    final LongAdder moves = new LongAdder();
    final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);

    long requests() {
      return written.sum() + verified.sum() + wrong.sum();
    }
  }

  private final BlockDevice device;
  private final int number;
  private final Tally tally;
  private final byte[][] expected = new byte[BLOCKS][BLOCK_BYTES];
  private volatile String portal;
  private volatile long servedSinceNanos = System.nanoTime();
  private volatile boolean isFinishing;

  /**
   * @param number from 0; keeps the hosts from writing at the same time
   */
  VerifyingHost(BlockDevice device, int number, Tally tally) {
    this.device = device;
    this.number = number;
    this.tally = tally;
    this.portal = device.info().portal();
  }

  /** Writes all its blocks, works until {@link #finish}, reads them all again, and logs out. */
  void work() throws IOException {
    try (device) {
      for (int block = 0; block < BLOCKS; block++) {
        write(block);
      }
      long due = System.nanoTime();
      for (int request = number; !isFinishing; request++) {
        int block = ThreadLocalRandom.current().nextInt(BLOCKS);
        if (request % REQUESTS_PER_WRITE == 0) {
          write(block);
        } else {
          verify(block);
        }
        // It doesn't make up for lost time, so it never gets more than it asks for.
        due = Math.max(due + PERIOD.toNanos(), System.nanoTime());
        LockSupport.parkNanos(due - System.nanoTime());
      }
      for (int block = 0; block < BLOCKS; block++) {
        verify(block);
      }
    }
  }

  void finish() {
    isFinishing = true;
  }

  /** Where its last request was answered. */
  String portal() {
    return portal;
  }

  /** Whether a request that it made after that time has been answered. */
  boolean isServedSince(long nanos) {
    return servedSinceNanos - nanos > 0;
  }

  private void write(int block) throws IOException {
    ThreadLocalRandom.current().nextBytes(expected[block]);
    long began = System.nanoTime();
    device.write(position(block), ByteBuffer.wrap(expected[block]));
    answered(began, tally.written);
  }

  private void verify(int block) throws IOException {
    byte[] read = new byte[BLOCK_BYTES];
    long began = System.nanoTime();
    device.read(position(block), ByteBuffer.wrap(read));
    answered(began, Arrays.equals(read, expected[block]) ? tally.verified : tally.wrong);
  }

  private static long position(int block) {
    return (long) block * SPACING_BYTES;
  }

  private void answered(long beganNanos, LongAdder count) {
    tally.longestNanos.accumulate(System.nanoTime() - beganNanos);
    count.increment();
    String now = device.info().portal();
    if (!now.equals(portal)) {
      tally.moves.increment();
      portal = now;
    }
    servedSinceNanos = beganNanos;
  }
}
