package io.sandrift.server.replication.ledger;

import io.sandrift.server.replication.ledger.PartitionLedger.Writer;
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
 * A partition's write-intent bitmap: it marks each grain before it is written, so that a resync copies only what may differ. The replica and the ledger's thread share it. The lock is never held during a write or a sync, and a grain that is already marked needs no lock.
 */
final class ResyncBitmap implements TableChange {

  private static final Span[] NO_SPANS = {};

  /** The most spans whose empty regions one write marks. */
  private static final int WIDEST = 32;

  private final PartitionKey key;
  private final GroupCommit commits;
  private final GrainFile grains;
  private final ResyncMarkBudget budget;
  private final CommitWaiters waiters = new CommitWaiters();

  /** By number; null where nothing was ever marked. */
  private volatile @Nullable Span[] spans = NO_SPANS;

  /** Like the next field, it takes no memory while it is empty: most partitions are idle. */
  private Set<Span> changed = Set.of();

  /** The rows of the commit in progress. */
  private Map<Span, RegionRow> staged = Map.of();

  private boolean isRetired;

  /** Whether a grain was marked since the last {@link #releaseIfIdle}. */
  private boolean isInUse;

  ResyncBitmap(PartitionKey key, GroupCommit commits, GrainFile grains, ResyncMarkBudget budget) {
    this.key = key;
    this.commits = commits;
    this.grains = grains;
    this.budget = budget;
  }

  synchronized void add(Span span) {
    @Nullable Span[] all = spans;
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

  boolean mark(int first, int count, PartitionLedger.Allocation allocation, Writer writer) {
    Objects.checkFromIndexSize(first, count, Integer.MAX_VALUE);
    boolean isWritable = true;
    int grain = first;
    int end = first + count;
    while (grain < end) {
      int number = grain / Span.GRAINS;
      int offset = grain % Span.GRAINS;
      int length = Math.min(end - grain, Span.GRAINS - offset);
      int last = offset + length - 1;
      Span span = find(number);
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
    Span span = find(grain / Span.GRAINS);
    return span != null && span.isMarked(grain % Span.GRAINS);
  }

  synchronized void turn() {
    all().forEach(Span::turn);
  }

  synchronized void drop() {
    for (Span span : all()) {
      if (span.drop(budget)) {
        submit(span);
      }
    }
  }

  /** An idle partition gets no clearings, so it would keep its part of the budget for ever. */
  synchronized void releaseIfIdle() {
    if (!isInUse) {
      for (Span span : all()) {
        if (span.releaseUnusedRegions(budget)) {
          submit(span);
        }
      }
    }
    isInUse = false;
  }

  @Override
  public void prepare(LedgerTable table) throws IOException {
    for (Map.Entry<Span, RegionRow> entry : takeChanged().entrySet()) {
      Span span = entry.getKey();
      if (span.row() == LedgerTable.NO_ROW) {
        place(span, table);
      }
      grains.save(span, entry.getValue(), marksOf(span));
    }
  }

  /** The page is initialized before a row points to it. */
  private void place(Span span, LedgerTable table) throws IOException {
    int row = table.freeRow();
    grains.provide(row);
    synchronized (this) {
      span.place(row);
    }
    table.put(row, new RegionRow(key, span.number(), 0, false).content());
  }

  private synchronized GrainBits marksOf(Span span) {
    return span.marks();
  }

  @Override
  public synchronized void stage(LedgerTable table) {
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
      staged.forEach(Span::committed);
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
      all().stream().map(Span::row).filter(row -> row != LedgerTable.NO_ROW).forEach(rows::add);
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
    Span span = provide(number);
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
      int number, int first, int last, PartitionLedger.Allocation allocation, boolean waits) {
    if (isRetired) {
      return false;
    }
    isInUse = true;
    Span span = provide(number);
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
    int regionStart = number * Span.GRAINS + first - first % Span.REGION_GRAINS;
    if ((isChanged || isAwaited)
        && !span.isInWholeRegion(first)
        && !span.hasEmptyRegions()
        && allocation.isEmpty(regionStart, Span.REGION_GRAINS)) {
      markEmptyRegionsAround(number, allocation);
    }
    return isWritable;
  }

  /** One first write has to wait for its mark. The same commit spares its neighbours that wait. */
  private void markEmptyRegionsAround(int number, PartitionLedger.Allocation allocation) {
    // The partition's end isn't known here. The group reaches at most twice as far.
    int width = Math.min(WIDEST, Integer.highestOneBit(2 * number + 1));
    int from = number - number % width;
    for (int each = from; each < from + width && budget.hasEmptySpansLeft(); each++) {
      Span span = provide(each);
      if (span.markEmptyRegions(allocation, budget)) {
        submit(span);
      }
    }
  }

  private Span provide(int number) {
    Span span = find(number);
    if (span == null) {
      span = new Span(number);
      add(span);
    }
    return span;
  }

  private void defer(Span span) {
    addChanged(span);
    commits.defer(this);
  }

  private void submit(Span span) {
    addChanged(span);
    commits.submit(this);
  }

  private void addChanged(Span span) {
    if (changed.isEmpty()) {
      changed = new LinkedHashSet<>();
    }
    changed.add(span);
  }

  private synchronized Map<Span, RegionRow> takeChanged() {
    Map<Span, RegionRow> rows = new HashMap<>();
    staged.keySet().forEach(this::addChanged); // of a commit that never ended
    changed.forEach(span -> rows.put(span, span.stage(key)));
    changed = Set.of();
    staged = Map.copyOf(rows);
    waiters.stage();
    return staged;
  }

  private @Nullable Span find(int number) {
    @Nullable Span[] all = spans;
    return number < all.length ? all[number] : null;
  }

  private List<Span> all() {
    List<Span> all = new ArrayList<>();
    for (Span span : spans) {
      if (span != null) {
        all.add(span);
      }
    }
    return all;
  }
}
