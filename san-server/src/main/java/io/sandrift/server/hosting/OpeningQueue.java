package io.sandrift.server.hosting;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.StretchLevels;
import io.sandrift.load.task.Worker;
import io.sandrift.server.net.StillQueuedException;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Queues the requests of logins and of other servers to open closed volumes, and runs them in
 * parallel batches. Safe for all threads.
 *
 * <p>Opening a volume mostly waits for ZooKeeper, so several lineages are opened in parallel.
 * {@link CatalogFollower}'s thread waits for each batch, so no change of the catalog overlaps an
 * opening.
 *
 * <p>Other servers' requests go first, since those servers would otherwise time out and drop this
 * server's replicas from the in-sync sets. A login to a closed lineage causes such requests, so a
 * batch has only a few such logins.
 *
 * <p>See docs/decisions/0023-overload-slows-down.md.
 *
 * @param <T> the result of an opening
 */
final class OpeningQueue<T> implements AutoCloseable {

  static final int MAX_BATCH = 16;

  /** The maximum number of logins to closed lineages in one batch. */
  static final int MAX_LOGINS = 4;

  /**
   * On an overloaded server, the maximum number of lineages that logins have opened and whose
   * replicas are still starting. If all started at once, each would take so long that its members
   * timed out.
   */
  static final int MAX_STARTING = 16;

  /** The thread that owns the volumes. */
  interface Owner {
    /** Runs a task after all changes of the catalog that have arrived so far. */
    void submit(Runnable task);

    /** Called on that thread. */
    boolean isOpen(VolumeId lineage);

    /** Completes on any thread, and within some seconds. Called on that thread. */
    CompletableFuture<?> whenStarted(VolumeId lineage);

    /** Called on that thread, after a batch. */
    void failedToOpen(VolumeId lineage, Throwable cause);
  }

  private record Opening<T>(
      VolumeId lineage, boolean isForLogin, Callable<T> work, CompletableFuture<T> result) {}

  private final Owner owner;
  private final Worker threads;
  private final Duration timeout;
  private final LongSupplier nanoTime;
  private final IntSupplier stretch;

  /** The unfinished openings, by lineage id or logical unit. Concurrent callers share one. */
  private final Map<Object, CompletableFuture<T>> results = new ConcurrentHashMap<>();

  /** When an opening last succeeded, or the queue was last empty. */
  private volatile long movedAt;

  /** See {@link #MAX_STARTING}. */
  private final AtomicInteger starting = new AtomicInteger();

  // Confined to the owner's thread.
  private final List<Opening<T>> waiting = new ArrayList<>();
  private boolean isBatchDue;

  /**
   * @param threads {@link #MAX_BATCH} threads, which this queue closes
   * @param timeout how long a login waits
   * @param stretch the factor by which this server currently extends its timeouts
   */
  OpeningQueue(
      Owner owner, Worker threads, Duration timeout, LongSupplier nanoTime, IntSupplier stretch) {
    this.owner = owner;
    this.threads = threads;
    this.timeout = timeout;
    this.nanoTime = nanoTime;
    this.stretch = stretch;
  }

  /**
   * Opens a lineage for another server, or for background work.
   *
   * @return after the wait, fails with {@link StillQueuedException} if the queue is moving, and
   *     otherwise with {@link TimeoutException}
   */
  CompletableFuture<T> forServer(VolumeId lineage, Duration wait, Callable<T> work) {
    // Hosts' writes may wait for this answer, so a queue that stands still is soon reported.
    return add(
        lineage,
        wait,
        () -> hasMovedWithin(wait.plus(wait.dividedBy(2))),
        new Opening<>(lineage, false, work, new CompletableFuture<>()));
  }

  /** Opens a logical unit for a login; fails like {@link #forServer}. */
  CompletableFuture<T> forLogin(Object unit, VolumeId lineage, Callable<T> work) {
    return add(
        unit,
        timeout,
        () -> starting.get() > 0 || hasMovedWithin(timeout),
        new Opening<>(lineage, true, work, new CompletableFuture<>()));
  }

  private CompletableFuture<T> add(
      Object key, Duration wait, BooleanSupplier isMoving, Opening<T> opening) {
    if (results.isEmpty()) {
      movedAt = nanoTime.getAsLong();
    }
    CompletableFuture<T> earlier = results.putIfAbsent(key, opening.result());
    CompletableFuture<T> result = earlier == null ? opening.result() : earlier;
    if (earlier == null) {
      owner.submit(() -> enqueue(opening));
    }
    return result
        .whenComplete((opened, failure) -> results.remove(key, result))
        .copy()
        .orTimeout(wait.toNanos(), TimeUnit.NANOSECONDS)
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    failure instanceof TimeoutException && isMoving.getAsBoolean()
                        ? new StillQueuedException()
                        : failure));
  }

  private boolean hasMovedWithin(Duration time) {
    return nanoTime.getAsLong() - movedAt < time.toNanos() * stretch.getAsInt();
  }

  private void enqueue(Opening<T> opening) {
    waiting.add(opening);
    scheduleBatch();
  }

  private void scheduleBatch() {
    if (!isBatchDue && !waiting.isEmpty()) {
      isBatchDue = true;
      owner.submit(this::runBatch);
    }
  }

  private void runBatch() {
    isBatchDue = false;
    List<Opening<T>> batch = takeBatch();
    if (batch.isEmpty()) {
      return; // The end of a start schedules the next batch.
    }
    List<VolumeId> started =
        batch.stream().filter(this::startsALineage).map(Opening::lineage).toList();
    List<CompletableFuture<?>> others = new ArrayList<>();
    for (Opening<T> opening : batch.subList(1, batch.size())) {
      others.add(threads.submit(() -> run(opening)));
    }
    run(batch.get(0));
    others.forEach(other -> other.handle((ended, closed) -> true).join());
    for (Opening<T> opening : batch) {
      Throwable cause = opening.result().handle((opened, failure) -> failure).getNow(null);
      if (cause != null) {
        owner.failedToOpen(opening.lineage(), cause);
      }
    }
    started.forEach(this::countStart);
    // Only now, so that the fences and requests that have arrived meanwhile go first.
    scheduleBatch();
  }

  private boolean startsALineage(Opening<T> opening) {
    return opening.isForLogin() && !owner.isOpen(opening.lineage());
  }

  private void countStart(VolumeId lineage) {
    starting.incrementAndGet();
    owner
        .whenStarted(lineage)
        .whenComplete((started, failure) -> startEnded())
        .exceptionally(FaultHandler::endOfChain);
  }

  /** On any thread, so that the count falls even while the owner's thread hangs. */
  private void startEnded() {
    starting.decrementAndGet();
    owner.submit(this::scheduleBatch);
  }

  /**
   * At most one opening for each lineage. Other servers' requests never fill the last slot of a
   * batch, so that logins advance.
   */
  private List<Opening<T>> takeBatch() {
    int logins =
        StretchLevels.isLagging(stretch.getAsInt())
            ? Math.min(MAX_LOGINS, MAX_STARTING - starting.get())
            : MAX_LOGINS;
    Map<VolumeId, Opening<T>> batch = new LinkedHashMap<>();
    fill(batch, opening -> !opening.isForLogin(), MAX_BATCH - 1);
    fill(batch, opening -> !startsALineage(opening), MAX_BATCH - 1);
    fill(batch, Opening::isForLogin, Math.min(MAX_BATCH, batch.size() + logins));
    waiting.removeAll(batch.values());
    return List.copyOf(batch.values());
  }

  private void fill(Map<VolumeId, Opening<T>> batch, Predicate<Opening<T>> isWanted, int size) {
    for (Opening<T> opening : waiting) {
      if (batch.size() >= size) {
        return;
      }
      if (isWanted.test(opening)) {
        batch.putIfAbsent(opening.lineage(), opening);
      }
    }
  }

  private void run(Opening<T> opening) {
    try {
      T opened = opening.work().call();
      movedAt = nanoTime.getAsLong();
      opening.result().complete(opened);
    } catch (Throwable e) {
      opening.result().completeExceptionally(e);
    }
  }

  @Override
  public void close() {
    threads.close();
  }
}
