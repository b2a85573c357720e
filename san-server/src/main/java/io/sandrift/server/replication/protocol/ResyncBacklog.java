package io.sandrift.server.replication.protocol;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the grains (64 KiB ranges) that a resyncing replica still lacks, and decides the order in
 * which they are copied. Grains that free space go first. If the replica runs out of space, the
 * resync stalls ({@link #isStalled}): it keeps its backlog, and retries one grain periodically.
 */
final class ResyncBacklog {
  /** The interval between two retries of a stalled resync. */
  static final long RETRY_INTERVAL = Duration.ofSeconds(2).toNanos();

  /**
   * The next grain, or run of grains, to copy.
   *
   * @param count how many of the backlog's grains it covers
   */
  record Next(Range grain, GrainCopier.Mode mode, int count) {}

  private final ReplicaStorage source;
  private final GrainSet grains = new GrainSet();

  /** Grains that may be empty at the source, and haven't been tried yet. */
  private GrainSet mayFree = new GrainSet();

  /** Grains that the resyncing replica may have already, and that haven't been tried yet. */
  private GrainSet mayBeEqual = new GrainSet();

  private boolean awaitsSurplus;
  private int nextToCopy;
  private int inFlight;
  private int grainsInFlight;
  private boolean mayHoldTrimmedData;
  private boolean isStalled;
  private long retryAt;

  ResyncBacklog(ReplicaStorage source) {
    this.source = source;
  }

  /**
   * Fills the backlog of a replica that is not in the in-sync set. No grain is due, and the backlog
   * isn't empty, before {@link #free}.
   *
   * @param allocated the grains that may differ, and that the source has
   * @param written the grains that the replica may have already
   * @param isNew whether the replica has never been in sync
   */
  void begin(GrainSet allocated, GrainSet written, boolean isNew) {
    grains.addAll(allocated);
    mayBeEqual = written.within(allocated);
    mayHoldTrimmedData = !isNew;
    awaitsSurplus = true;
  }

  /** Adds the grains that the replica may have, and the source hasn't. They go first. */
  void free(GrainSet surplus) {
    grains.addAll(surplus);
    mayFree.addAll(surplus);
    awaitsSurplus = false;
  }

  void add(Range range) {
    grains.add(source.grainAt(range.offset()), endOf(range));
  }

  /**
   * Takes up to the given number of grains, which are in flight until {@link #ended}; null if none
   * is due.
   */
  @Nullable Next next(long now, int most) {
    if (awaitsSurplus) {
      return null;
    }
    for (int grain = mayFree.next(0); grain >= 0; grain = mayFree.next(grain)) {
      mayFree.remove(grain, grain + 1);
      if (grains.contains(grain)) {
        Next next = take(grain, 1, GrainCopier.Mode.IF_EMPTY);
        mayFree.remove(grain, endOf(next.grain()));
        return next;
      }
    }
    if (grains.isEmpty() || (isStalled && (inFlight > 0 || now - retryAt < 0))) {
      return null;
    }
    int grain = grains.next(nextToCopy);
    grain = grain >= 0 ? grain : grains.next(0);
    int count = isStalled ? 1 : Math.min(most, grains.endOfRun(grain) - grain);
    int firstEqual = mayBeEqual.next(grain);
    if (firstEqual >= 0) {
      count =
          Math.min(count, (firstEqual == grain ? mayBeEqual.endOfRun(grain) : firstEqual) - grain);
    }
    Next next =
        take(
            grain,
            count,
            firstEqual == grain ? GrainCopier.Mode.UNLESS_EQUAL : GrainCopier.Mode.ALWAYS);
    nextToCopy = endOf(next.grain());
    mayBeEqual.remove(grain, nextToCopy);
    return next;
  }

  /** Starts a grain ahead of the queue. It counts as in flight until {@link #ended}. */
  Next aheadOfQueue(Range grain) {
    inFlight++;
    return new Next(grain, GrainCopier.Mode.ALWAYS, 0);
  }

  private Next take(int first, int most, GrainCopier.Mode mode) {
    Range range = source.run(first, most);
    int before = grains.size();
    grains.remove(source.grainAt(range.offset()), endOf(range));
    inFlight++;
    grainsInFlight += before - grains.size();
    return new Next(range, mode, before - grains.size());
  }

  private int endOf(Range range) {
    return source.grainAt(range.end() - 1) + 1;
  }

  void ended(Next next, GrainCopier.Result result, long now) {
    inFlight--;
    grainsInFlight -= next.count();
    if (result == GrainCopier.Result.NO_SPACE) {
      foundNoSpace(next.grain(), now);
    } else if (result != GrainCopier.Result.EQUAL) {
      add(next.grain());
    } else if (isEmpty() || (next.mode() != GrainCopier.Mode.IF_EMPTY && now - retryAt >= 0)) {
      isStalled = false;
    }
  }

  /** The other copy had no space for a range. */
  void foundNoSpace(Range range, long now) {
    add(range);
    isStalled = true;
    retryAt = now + RETRY_INTERVAL;
    if (mayHoldTrimmedData) {
      // Only a read can find trimmed grains inside allocated units. That is expensive, so it is
      // done once, when space has run out.
      mayHoldTrimmedData = false;
      mayFree = grains.copy();
    }
  }

  boolean isStalled() {
    return isStalled;
  }

  int inFlight() {
    return inFlight;
  }

  boolean isEmpty() {
    return !awaitsSurplus && inFlight == 0 && grains.isEmpty();
  }

  int size() {
    return grains.size() + Math.max(inFlight, grainsInFlight);
  }
}
