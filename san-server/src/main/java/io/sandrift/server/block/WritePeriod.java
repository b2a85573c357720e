package io.sandrift.server.block;

import io.sandrift.volume.lineage.View;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Counts writes in flight, so that a snapshot can wait for the writes that began before it to end.
 * An instance covers the writes that a {@link SnapshotGate} admitted during one period, in which
 * its views (the copy-on-write layers that each volume reads and writes) didn't change.
 * Thread-safe.
 */
final class WritePeriod implements EndListener {

  private static final long ENDED = 1L << 62;

  private final Map<Long, View> views;

  /** The writes in flight, and whether more may come. */
  private final AtomicLong state = new AtomicLong();

  private final CompletableFuture<Void> quiet = new CompletableFuture<>();

  WritePeriod(Map<Long, View> views) {
    this.views = views;
  }

  @Nullable View view(long number) {
    return views.get(number);
  }

  /** Admits a write, which must later report its end. Returns false if the period is over. */
  boolean enter() {
    if ((state.incrementAndGet() & ENDED) == 0) {
      return true;
    }
    leave();
    return false;
  }

  @Override
  public void ended(BlockRequest request, IoStatus status) {
    leave();
    request.end(status);
  }

  /** Admits no more writes; completes when none is in flight. */
  CompletableFuture<Void> end() {
    if (state.getAndAdd(ENDED) == 0) {
      quiet.complete(null);
    }
    return quiet;
  }

  private void leave() {
    if (state.decrementAndGet() == ENDED) {
      quiet.complete(null);
    }
  }
}
