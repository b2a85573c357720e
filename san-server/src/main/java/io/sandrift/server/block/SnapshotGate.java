package io.sandrift.server.block;

import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A step of the I/O pipeline that pauses writes while a snapshot is taken. It also gives each
 * request its {@link View}, which says which copy-on-write layers the request reads and writes.
 * There is one for each open lineage (a volume with its snapshots and clones). Thread-safe.
 *
 * <p>A snapshot that is being taken affects writes here from the call of {@link #hold} on, not from
 * when this server learns of it; otherwise each server would take the snapshot at a different
 * moment. A server that takes over partitions can't know whether the previous primary paused
 * writes, so it treats all pending snapshots as taken. If that makes a snapshot inconsistent, the
 * snapshot is refused and retried.
 *
 * <p>See docs/decisions/0012-snapshots.md.
 */
public final class SnapshotGate implements Stage {

  /** Further writes are answered with UNAVAILABLE, and initiators retry them. */
  private static final int MAX_HELD = 16 * 1024;

  private final Stage next;
  private final EndListener afterRead = this::endRead;

  /** Null while writes are held. */
  private volatile @Nullable WritePeriod period;

  private volatile Known known;
  private final Supplier<CompletableFuture<Lineage>> source;

  /** Guarded by this, like the fields below. */
  private long takenUpTo;

  private long heldFor;
  private List<BlockRequest> held = new ArrayList<>();

  /** Completes when the writes of all periods before the present one have ended. */
  private CompletableFuture<Void> earlierWrites = CompletableFuture.completedFuture(null);

  private CompletableFuture<?> pendingRefresh = CompletableFuture.completedFuture(null);

  private record Known(Lineage lineage, Map<Long, View> views) {}

  /**
   * @param source see {@link LineageGates.Records#lineage}
   */
  SnapshotGate(VolumeId id, Stage next, Supplier<CompletableFuture<Lineage>> source) {
    Lineage plain = Lineage.plain(id);
    this.next = next;
    this.known = new Known(plain, plain.views());
    this.period = new WritePeriod(known.views());
    this.source = source;
  }

  /**
   * To be called before the first request.
   *
   * @param lineage as ZooKeeper has it now
   */
  public void begin(Lineage lineage) {
    markAllPointsTaken(lineage);
  }

  /** The newest version of the lineage that this server knows. */
  public Lineage lineage() {
    return known.lineage();
  }

  /** The view of that number; null if it is gone, or not known yet. */
  public @Nullable View view(long number) {
    return known.views().get(number);
  }

  /**
   * Adopts a lineage, unless a newer one is known.
   *
   * @return completes when no write under an older lineage is in flight
   */
  public synchronized CompletableFuture<Void> follow(Lineage lineage) {
    if (lineage.version() > lineage().version()) {
      use(lineage);
    }
    return earlierWrites.copy();
  }

  /** Reads the lineage in ZooKeeper, and {@linkplain #follow follows} it. */
  public CompletableFuture<Void> refresh() {
    return source.get().thenCompose(this::follow);
  }

  /** Refreshes the lineage before this server takes over a partition from another server. */
  public CompletableFuture<Void> refreshForTakeover() {
    return source.get().thenCompose(this::markAllPointsTaken);
  }

  private synchronized CompletableFuture<Void> markAllPointsTaken(Lineage lineage) {
    follow(lineage);
    if (lineage.number() > takenUpTo) {
      takenUpTo = lineage.number();
      use(lineage());
    }
    return earlierWrites.copy();
  }

  private void use(Lineage lineage) {
    known = new Known(lineage, lineage.views(takenUpTo));
    if (period != null) {
      beginPeriod(new WritePeriod(known.views()));
    }
  }

  private void beginPeriod(@Nullable WritePeriod following) {
    WritePeriod ending = period;
    period = following;
    if (ending != null) {
      earlierWrites = CompletableFuture.allOf(earlierWrites, ending.end());
    }
  }

  /**
   * Holds writes until {@link #release}. Writes after that aren't part of the points up to that
   * number.
   *
   * @return completes when no write is in flight; with false if nothing is held, because the number
   *     is unknown or already counts
   */
  public synchronized CompletableFuture<Boolean> hold(long number) {
    if (period == null || number <= takenUpTo || number > lineage().number()) {
      return CompletableFuture.completedFuture(false);
    }
    beginPeriod(null);
    takenUpTo = number;
    heldFor = number;
    use(lineage());
    return earlierWrites.thenApply(ended -> true);
  }

  /** Lets writes in again; returns whether they were still held for that number. */
  public boolean release(long number) {
    List<BlockRequest> released;
    synchronized (this) {
      if (period != null || heldFor != number) {
        return false;
      }
      beginPeriod(new WritePeriod(known.views()));
      released = held;
      held = new ArrayList<>();
    }
    released.forEach(this::write);
    return true;
  }

  /** Whether this process's last hold was for that number. */
  public synchronized boolean hasHeld(long number) {
    return heldFor == number;
  }

  @Override
  public void submit(BlockRequest request) {
    if (request.operation().isChange()) {
      write(request);
    } else {
      read(request);
    }
  }

  private void read(BlockRequest request) {
    View view = view(request.viewNumber());
    if (view == null) {
      refuse(request);
      return;
    }
    request.setView(view);
    request.onEnd(afterRead);
    next.submit(request);
  }

  /** A view that was deleted during the read may have lost blocks already. */
  private void endRead(BlockRequest request, IoStatus status) {
    request.end(known.views().containsKey(request.viewNumber()) ? status : IoStatus.FENCED);
  }

  private void write(BlockRequest request) {
    WritePeriod now = period;
    while (now == null || !now.enter()) {
      if (now == null && keep(request)) {
        return;
      }
      now = period;
    }
    request.onEnd(now);
    View view = now.view(request.viewNumber());
    if (view == null) {
      refuse(request);
    } else if (!view.isWritable()) {
      request.end(IoStatus.FENCED);
    } else {
      request.setView(view);
      next.submit(request);
    }
  }

  /** Returns false if writes aren't held any more. */
  private boolean keep(BlockRequest request) {
    synchronized (this) {
      if (period != null) {
        return false;
      }
      if (held.size() < MAX_HELD) {
        request.leaveThread();
        held.add(request);
        return true;
      }
    }
    request.end(IoStatus.UNAVAILABLE);
    return true;
  }

  /**
   * The request's view was deleted or rolled back, or is so new that the request must be retried.
   */
  private void refuse(BlockRequest request) {
    Known now = known;
    boolean isNew = request.viewNumber() > now.lineage().number();
    if (isNew) {
      refreshOnce();
    }
    request.end(
        isNew || now.views().containsKey(request.viewNumber()) ? IoStatus.MOVED : IoStatus.FENCED);
  }

  private synchronized void refreshOnce() {
    if (pendingRefresh.isDone()) {
      pendingRefresh = refresh();
    }
  }
}
