package io.sandrift.server.store.log;

import java.time.Duration;

/**
 * Detects a disk that is limited by IOPS, as a hard disk or a cloud disk may be: its checkpoints
 * are slow for their size, and stall the write log. Small durable overwrites then bypass the log.
 * Times are in nanoseconds. Pure, and safe for all threads.
 */
public final class CheckpointStalls {

  /** A disk that avoids its log gives no new evidence, so it tries the log again after this. */
  static final Duration MEMORY = Duration.ofMinutes(10);

  private static final long STALL = Duration.ofMillis(200).toNanos();
  private static final long SLOW_RECORD = Duration.ofMillis(2).toNanos();
  private static final int MIN_RECORDS = 16;

  private volatile long beganAt;
  private volatile boolean hasStalled;
  private volatile long shortUntil;

  public CheckpointStalls(long now) {
    this.shortUntil = now;
  }

  public void checkpointBegan(long now) {
    beganAt = now;
    hasStalled = false;
  }

  public void logWrote(long took) {
    if (took >= STALL) {
      hasStalled = true;
    }
  }

  public void checkpointEnded(int records, long now) {
    if (hasStalled && records >= MIN_RECORDS && now - beganAt >= records * SLOW_RECORD) {
      shortUntil = now + MEMORY.toNanos();
    }
  }

  public boolean isIopsLimited(long now) {
    return now - shortUntil < 0;
  }
}
