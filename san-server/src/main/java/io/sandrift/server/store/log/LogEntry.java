package io.sandrift.server.store.log;

import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory state of one record of a {@link WriteLog}, from when it is appended until a
 * checkpoint retires it.
 */
public abstract class LogEntry {
  private final LogRecord record;

  private final CompletableFuture<Boolean> written = new CompletableFuture<>();

  private final long beganNanos = System.nanoTime();
  private volatile long waitedNanos;

  // Guarded by the log.
  @Nullable CompletableFuture<Boolean> revoked;
  long number;
  long position = Long.MAX_VALUE;

  protected LogEntry(LogRecord record) {
    this.record = record;
  }

  public final LogRecord record() {
    return record;
  }

  /** Completes on the log's thread or an event loop, with whether the record is durable. */
  public final CompletableFuture<Boolean> written() {
    return written;
  }

  final void noteWritten(boolean isDurable) {
    waitedNanos = System.nanoTime() - beganNanos;
    written.complete(isDurable);
  }

  /** How long it has taken until {@link #written}. */
  public final long waitedNanos() {
    return waitedNanos;
  }

  /** Runs just before the record is written. Doesn't wait for the disk. */
  protected abstract void prefetch();

  /** Whether the write was applied, or never will be. Until then no checkpoint passes it. */
  protected abstract boolean isSettled();
}
