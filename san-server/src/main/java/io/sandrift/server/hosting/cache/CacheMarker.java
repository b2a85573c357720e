package io.sandrift.server.hosting.cache;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.hosting.cache.CacheMarks.Mark;
import io.sandrift.volume.catalog.CacheMode;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Maintains this server's cache mark for one open volume. A cache mark is a dirty flag in
 * ZooKeeper: it is recorded before a write is acknowledged from the cache, and removed after a
 * flush once the volume is idle. Safe for all threads; nothing here blocks.
 *
 * <pre>
 *            a write           recorded         a minute
 *  UNMARKED ─────────▶ MARKING ────────▶ USED ──────────▶ UNUSED
 *     ▲                                    ▲─── a write ────┤
 *     └─────────────────── another minute ──────────────────┘
 * </pre>
 *
 * <p>Writes are cached only in USED and UNUSED. Closing and a change to write-through lead from any
 * state to UNMARKED. A mark that is no longer used stays recorded until a later flush has
 * succeeded.
 */
public final class CacheMarker {

  static final Duration IDLE_TIME = Duration.ofMinutes(1);
  static final Duration PAUSE = Duration.ofSeconds(2);
  static final int ATTEMPTS = 60;

  private enum State {
    UNMARKED,
    MARKING,
    USED,
    UNUSED;

    boolean mayFollow(State before) {
      return switch (this) {
        case UNMARKED -> true;
        case MARKING -> before == UNMARKED;
        case USED -> before == MARKING || before == UNUSED;
        case UNUSED -> before == USED;
      };
    }
  }

  /**
   * @param number of the newest mark, from 1
   */
  private record Status(State state, long number) {}

  private final CacheMarks marks;
  private final Timer timer;
  private final ServerId self;
  private final Volume volume;
  private final Supplier<Optional<CacheMode>> mode;
  private final Supplier<CompletableFuture<IoStatus>> flush;
  private final UUID id = UUID.randomUUID();

  /** Written under this object's lock. */
  private volatile Status status = new Status(State.UNMARKED, 0);

  CacheMarker(
      CacheMarks marks,
      Timer timer,
      ServerId self,
      Volume volume,
      Supplier<Optional<CacheMode>> mode,
      Supplier<CompletableFuture<IoStatus>> flush) {
    this.marks = marks;
    this.timer = timer;
    this.self = self;
    this.volume = volume;
    this.mode = mode;
    this.flush = flush;
  }

  /**
   * Returns the number of the mark under which a write may be cached. If there is none, returns 0,
   * and asks for one.
   */
  public long use() {
    Status now = status;
    return now.state() == State.USED ? now.number() : beginUse();
  }

  private synchronized long beginUse() {
    if (status.state() == State.UNMARKED) {
      transition(State.MARKING);
      record(status.number(), ATTEMPTS);
      return 0;
    }
    if (status.state() == State.UNUSED) {
      transition(State.USED);
    }
    return status.state() == State.USED ? status.number() : 0;
  }

  private synchronized void transition(State to) {
    if (!to.mayFollow(status.state())) {
      throw new IllegalStateException(to + " can't follow " + status);
    }
    status = new Status(to, status.number() + (to == State.MARKING ? 1 : 0));
  }

  private synchronized void record(long number, int attempts) {
    if (!isCurrent(mark(number))) {
      return;
    }
    if (attempts == 0) {
      transition(State.UNMARKED);
      settle(); // One of the attempts may have arrived.
      return;
    }
    marks
        .add(volume, mark(number))
        .thenRun(() -> recorded(number))
        .exceptionallyCompose(
            failure -> timer.after(PAUSE).thenRun(() -> record(number, attempts - 1)));
  }

  private synchronized void recorded(long number) {
    if (isCurrent(mark(number))) {
      transition(State.USED);
      ageLater(number);
    } else {
      settle(); // The mark was abandoned before it was recorded.
    }
  }

  private void ageLater(long number) {
    timer.after(IDLE_TIME).thenRun(() -> age(number)).exceptionally(FaultHandler::endOfChain);
  }

  private synchronized void age(long number) {
    if (!isCurrent(mark(number)) || mode.get().isEmpty()) {
      return;
    }
    if (status.state() == State.USED) {
      transition(State.UNUSED);
      ageLater(number);
    } else {
      settle().thenRun(() -> ageLater(number)).exceptionally(FaultHandler::endOfChain);
    }
  }

  /**
   * Flushes and removes the marks that aren't in use, after the opening or a change of mode.
   *
   * @return completes when that is done, or all attempts have failed
   */
  public CompletableFuture<Void> settle() {
    return settle(ATTEMPTS);
  }

  private CompletableFuture<Void> settle(int attempts) {
    CacheMode now = mode.get().orElse(null);
    if (now == null || attempts == 0) {
      return completedFuture(null);
    }
    CompletableFuture<Void> settled =
        now == CacheMode.WRITE_THROUGH ? settleWithoutCache() : settleWithCache(now);
    return settled.exceptionallyCompose(
        failure -> timer.after(PAUSE).thenCompose(paused -> settle(attempts - 1)));
  }

  private CompletableFuture<Void> settleWithoutCache() {
    transition(State.UNMARKED);
    return formerMarks()
        .thenCompose(this::unattended)
        .thenCompose(former -> flushAndRemove(former, CacheMode.WRITE_THROUGH));
  }

  /** Another server that has the volume open may still cache, and removes its own marks. */
  private CompletableFuture<List<Mark>> unattended(List<Mark> all) {
    CompletableFuture<List<Mark>> left = completedFuture(all);
    for (Mark mark : all) {
      if (!isOwn(mark)) {
        left =
            left.thenCombine(
                marks.isOpenAt(mark.server(), volume),
                (some, isOpen) -> some.stream().filter(it -> !isOpen || !it.equals(mark)).toList());
      }
    }
    return left;
  }

  /** Leaves the marks of other servers, which may cache even while they seem dead. */
  private synchronized CompletableFuture<Void> settleWithCache(CacheMode now) {
    if (status.state() == State.UNUSED) {
      transition(State.UNMARKED);
    }
    return marks
        .wasFlushed(volume.lineage())
        .thenCompose(was -> was ? completedFuture(null) : flushUnmarked(now))
        .thenCompose(known -> formerMarks())
        .thenCompose(former -> flushAndRemove(former.stream().filter(this::isOwn).toList(), now));
  }

  /**
   * Until the flush has succeeded, a placeholder mark covers the writes whose marks are missing.
   */
  private CompletableFuture<Void> flushUnmarked(CacheMode now) {
    Mark standIn = new Mark(self, UUID.randomUUID().toString());
    return formerMarks()
        .thenCompose(
            former -> former.isEmpty() ? marks.add(volume, standIn) : completedFuture(null))
        .thenCompose(marked -> flushed(now))
        .thenCompose(done -> marks.noteFlush(volume.lineage()));
  }

  private CompletableFuture<Void> flushAndRemove(List<Mark> former, CacheMode now) {
    return former.isEmpty()
        ? completedFuture(null)
        : flushed(now).thenCompose(done -> remove(former));
  }

  private CompletableFuture<Void> remove(List<Mark> former) {
    return CompletableFuture.allOf(
        former.stream()
            .map(mark -> marks.remove(volume, mark))
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Flushes the volume. Fails if the volume was closed or its cache mode has changed meanwhile. */
  private CompletableFuture<Void> flushed(CacheMode before) {
    return (mode.get().isEmpty() ? completedFuture(IoStatus.UNAVAILABLE) : flush.get())
        .thenAccept(
            result -> {
              if (result != IoStatus.OK || !mode.get().equals(Optional.of(before))) {
                throw new UnavailableException("the flush must be repeated after " + result);
              }
            });
  }

  /**
   * Flushes and removes the present mark, when the volume has no sessions and is being closed.
   *
   * @return completes soon, and never fails; a leftover mark is removed at the next opening
   */
  public synchronized CompletableFuture<?> close() {
    if (status.state() == State.UNMARKED) {
      return completedFuture(null);
    }
    Mark last = mark(status.number());
    transition(State.UNMARKED);
    return CompletableFuture.anyOf(
        timer.after(CachedWrites.ANSWER_TIMEOUT),
        flush
            .get()
            .thenCompose(result -> remove(result == IoStatus.OK ? List.of(last) : List.of()))
            .exceptionally(failure -> null));
  }

  private CompletableFuture<List<Mark>> formerMarks() {
    return marks
        .of(volume)
        .thenApply(all -> all.stream().filter(mark -> !isCurrent(mark)).toList());
  }

  private boolean isCurrent(Mark mark) {
    Status now = status;
    return now.state() != State.UNMARKED && mark.equals(mark(now.number()));
  }

  private boolean isOwn(Mark mark) {
    return mark.server().equals(self);
  }

  private Mark mark(long number) {
    return new Mark(self, id + "-" + number);
  }
}
