package io.sandrift.server.replication.ledger;

import io.sandrift.server.replication.ledger.ReplicaMetadata.Writer;
import io.sandrift.server.replication.protocol.GrainSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A partition's write-intent bitmap: it marks each grain (64 KiB range) before it is written, so
 * that a resync copies only what may differ. The replica and the thread that writes the replica
 * metadata share it. The lock is never held during a write or a sync, and a grain that is already
 * marked needs no lock.
 */
final class ResyncBitmap implements TableChange {

  private static final ResyncBitmapSegment[] NO_SPANS = {};

  /** The most spans whose empty regions one write marks. */
  private static final int WIDEST = 32;

  private final PartitionKey key;
  private final GroupCommit commits;
  private final GrainFile grains;
  private final ResyncMarkBudget budget;
  private final CommitWaiters waiters = new CommitWaiters();

  /** By number; null where nothing was ever marked. */
  private volatile @Nullable ResyncBitmapSegment[] spans = NO_SPANS;

  /** Like the next field, it takes no memory while it is empty: most partitions are idle. */
  private Set<ResyncBitmapSegment> changed = Set.of();

  /** The rows of the commit in progress. */
  private Map<ResyncBitmapSegment, RegionRow> staged = Map.of();

  private boolean isRetired;

  /** Whether a grain was marked since the last {@link #releaseIfIdle}. */
  private boolean isInUse;

  ResyncBitmap(PartitionKey key, GroupCommit commits, GrainFile grains, ResyncMarkBudget budget) {
    this.key = key;
    this.commits = commits;
    this.grains = grains;
    this.budget = budget;
  }

  synchronized void add(ResyncBitmapSegment span) {
    @Nullable ResyncBitmapSegment[] all = spans;
    if (span.number() >= all.length) {
      all = Arrays.copyOf(all, Math.max(span.number() + 1, 2 * all.length));
    }
    all[span.number()] = span;
    spans = all;
    budget.change(0, span.regions());
  }

  void countWait() {
    budget.countWait();
  }

  long grainsMarkedOnDisk() {
    return budget.grainsSoFar();
  }

  boolean mark(int first, int count, ReplicaMetadata.Allocation allocation, Writer writer) {
    Objects.checkFromIndexSize(first, count, Integer.MAX_VALUE);
    boolean isWritable = true;
    int grain = first;
    int end = first + count;
    while (grain < end) {
      int number = grain / ResyncBitmapSegment.GRAINS;
      int offset = grain % ResyncBitmapSegment.GRAINS;
      int length = Math.min(end - grain, ResyncBitmapSegment.GRAINS - offset);
      int last = offset + length - 1;
      ResyncBitmapSegment span = find(number);
      if (span == null || !span.isWritable(offset, last)) {
        isWritable &=
            writer == Writer.LOGGED
                ? markLogged(number, offset, last)
                : markWidely(number, offset, last, allocation, writer == Writer.UNLOGGED);
      }
      grain += length;
    }
    return isWritable;
  }

  void whenDurable(Consumer<Boolean> then) {
    boolean isDurable;
    synchronized (this) {
      if (!changed.isEmpty() || !staged.isEmpty()) {
        waiters.add(then);

        if (changed.isEmpty()) {
          waiters.stage(); // the running commit already includes all changes
        } else {
          commits.submit(this);
        }
        return;
      }
      isDurable = !isRetired;
    }
    then.accept(isDurable);
  }

  synchronized GrainSet marks() {
    GrainSet marks = new GrainSet();
    all().forEach(span -> span.copyMarksTo(marks));
    return marks;
  }

  synchronized boolean isMarked(int grain) {
    ResyncBitmapSegment span = find(grain / ResyncBitmapSegment.GRAINS);
    return span != null && span.isMarked(grain % ResyncBitmapSegment.GRAINS);
  }

  synchronized void rotate() {
    all().forEach(ResyncBitmapSegment::rotate);
  }

  synchronized void drop() {
    for (ResyncBitmapSegment span : all()) {
      if (span.drop(budget)) {
        submit(span);
      }
    }
  }

  /** An idle partition gets no clearings, so it would keep its part of the budget for ever. */
  synchronized void releaseIfIdle() {
    if (!isInUse) {
      for (ResyncBitmapSegment span : all()) {
        if (span.releaseUnusedRegions(budget)) {
          submit(span);
        }
      }
    }
    isInUse = false;
  }

  @Override
  public void prepare(MirroredTable table) throws IOException {
    for (Map.Entry<ResyncBitmapSegment, RegionRow> entry : takeChanged().entrySet()) {
      ResyncBitmapSegment span = entry.getKey();
      if (span.row() == MirroredTable.NO_ROW) {
        place(span, table);
      }
      grains.save(span, entry.getValue(), marksOf(span));
    }
  }

  /** The page is initialized before a row points to it. */
  private void place(ResyncBitmapSegment span, MirroredTable table) throws IOException {
    int row = table.freeRow();
    grains.provide(row);
    synchronized (this) {
      span.place(row);
    }
    table.put(row, new RegionRow(key, span.number(), 0, false).content());
  }

  private synchronized GrainBits marksOf(ResyncBitmapSegment span) {
    return span.marks();
  }

  @Override
  public synchronized void stage(MirroredTable table) {
    staged.forEach(
        (span, row) -> {
          if (span.replaceRow(row)) {
            table.put(span.row(), row.content());
          }
        });
  }

  @Override
  public void committed() {
    synchronized (this) {
      staged.forEach(ResyncBitmapSegment::committed);
      staged = Map.of();
    }
    waiters.answer(true);
  }

  @Override
  public void failed() {
    synchronized (this) {
      staged.keySet().forEach(this::addChanged);
      staged = Map.of();
    }
    waiters.answer(false);
  }

  /** Refuses all marks from now on, and releases its rows and their pages. */
  void retire(Collection<Integer> rows) {
    synchronized (this) {
      all().stream()
          .map(ResyncBitmapSegment::row)
          .filter(row -> row != MirroredTable.NO_ROW)
          .forEach(rows::add);
      all().forEach(span -> span.retire(budget));
      isRetired = true;
      spans = NO_SPANS;
      changed = Set.of();
      waiters.stage();
    }
    waiters.answer(false);
  }

  /** Marks only the grains, and leaves them to the log's next checkpoint. */
  private synchronized boolean markLogged(int number, int first, int last) {
    if (isRetired) {
      return false;
    }
    ResyncBitmapSegment span = provide(number);
    if (span.mark(first, last, false, budget)) {
      defer(span);
    }
    return span.isWritable(first, last);
  }

  /**
   * Marks the grains, and whole regions where that spares later writes a wait.
   *
   * @param waits whether this write waits for its marks; if not, it goes to the log
   */
  private synchronized boolean markWidely(
      int number, int first, int last, ReplicaMetadata.Allocation allocation, boolean waits) {
    if (isRetired) {
      return false;
    }
    isInUse = true;
    ResyncBitmapSegment span = provide(number);
    long regionsBefore = span.wholeRegions();
    boolean isRepeated = span.isMarked(first);
    boolean isChanged = span.mark(first, last, true, budget);
    if (isChanged) {
      defer(span);
    }
    boolean isWritable = span.isWritable(first, last);
    boolean isAwaited = !isWritable && (waits || isRepeated);
    if ((isAwaited && changed.contains(span)) || span.wholeRegions() != regionsBefore) {
      commits.submit(this);
    }
    int regionStart =
        number * ResyncBitmapSegment.GRAINS + first - first % ResyncBitmapSegment.REGION_GRAINS;
    if ((isChanged || isAwaited)
        && !span.isInWholeRegion(first)
        && !span.hasEmptyRegions()
        && allocation.isEmpty(regionStart, ResyncBitmapSegment.REGION_GRAINS)) {
      markEmptyRegionsAround(number, allocation);
    }
    return isWritable;
  }

  /** One first write has to wait for its mark. The same commit spares its neighbours that wait. */
  private void markEmptyRegionsAround(int number, ReplicaMetadata.Allocation allocation) {
    // The partition's end isn't known here. The group reaches at most twice as far.
    int width = Math.min(WIDEST, Integer.highestOneBit(2 * number + 1));
    int from = number - number % width;
    for (int each = from; each < from + width && budget.hasEmptySpansLeft(); each++) {
      ResyncBitmapSegment span = provide(each);
      if (span.markEmptyRegions(allocation, budget)) {
        submit(span);
      }
    }
  }

  private ResyncBitmapSegment provide(int number) {
    ResyncBitmapSegment span = find(number);
    if (span == null) {
      span = new ResyncBitmapSegment(number);
      add(span);
    }
    return span;
  }

  private void defer(ResyncBitmapSegment span) {
    addChanged(span);
    commits.defer(this);
  }

  private void submit(ResyncBitmapSegment span) {
    addChanged(span);
    commits.submit(this);
  }

  private void addChanged(ResyncBitmapSegment span) {
    if (changed.isEmpty()) {
      changed = new LinkedHashSet<>();
    }
    changed.add(span);
  }

  private synchronized Map<ResyncBitmapSegment, RegionRow> takeChanged() {
    Map<ResyncBitmapSegment, RegionRow> rows = new HashMap<>();
    staged.keySet().forEach(this::addChanged); // of a commit that never ended
    changed.forEach(span -> rows.put(span, span.stage(key)));
    changed = Set.of();
    staged = Map.copyOf(rows);
    waiters.stage();
    return staged;
  }

  private @Nullable ResyncBitmapSegment find(int number) {
    @Nullable ResyncBitmapSegment[] all = spans;
    return number < all.length ? all[number] : null;
  }

  private List<ResyncBitmapSegment> all() {
    List<ResyncBitmapSegment> all = new ArrayList<>();
    for (ResyncBitmapSegment span : spans) {
      if (span != null) {
        all.add(span);
      }
    }
    return all;
  }
}
