package io.sandrift.server.replication.ledger;

import io.sandrift.server.replication.protocol.GrainSet;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * A segment of a resync bitmap that covers 1 GiB of a partition: 64 regions of 256 grains. A set of
 * regions is a {@code long}.
 *
 * <p>A grain may be written once its mark would survive a power cut. Either the segment's {@link
 * RegionRow} has the grain's region, which then counts as completely marked, or the segment is
 * <em>exact</em>: its {@link GrainPage} is synced with the grain's bit. Whole regions are marked
 * for sequential writes, for busy areas, and as far as the {@link ResyncMarkBudget} has regions to
 * spare.
 *
 * <p>The row also has <em>empty</em> regions, which held no data when they were marked. A resync
 * reads only what was written there, so only those grains count against the budget.
 *
 * <p>Marks are cleared in two generations. The page has both; only the heap knows which marks are
 * young, that is, made since the last rotation. So a rotation changes no file, a drop only removes
 * old marks, and after a restart all marks are young. No kill can lose a mark.
 *
 * <p>Guarded by its partition's lock, except for {@link #isWritable}.
 */
final class ResyncBitmapSegment {

  static final int GRAINS = GrainPage.WORDS * Integer.SIZE;

  static final int REGIONS = Long.SIZE;

  static final int REGION_GRAINS = GRAINS / REGIONS;

  /** A spare region stays marked for this many clearings after its last grain was marked. */
  static final int STICKY_CLEARINGS = 8;

  /** A region with this many marked grains is busy. */
  static final int BUSY_GRAINS = REGION_GRAINS / 4;

  /** A stream marks one region ahead of itself for every so many words that it has filled. */
  private static final int WORDS_PER_REGION_AHEAD = 4;

  private static final int MAX_REGIONS_AHEAD = 32;

  /** Shared, and never changed. */
  private static final GrainBits NO_GRAINS = new GrainBits();

  private final int number;
  private int row = MirroredTable.NO_ROW;

  private GrainBits marks = new GrainBits();

  /** Only the partition's replica uses these. */
  private GrainBits young = new GrainBits();

  /** The regions with marked grains at each of the last clearings, the latest first. */
  private final long[] recentRegions = new long[STICKY_CLEARINGS];

  // What the row should say.
  private long regions;
  private long emptyRegions;
  private boolean isExact;

  /** What the row says on the disk; null if that isn't known. */
  private @Nullable RegionRow saved;

  /** The grains that the commit in progress makes durable. */
  private GrainBits stagedGrains = NO_GRAINS;

  // Marked on the disk, and in every commit in progress.
  private volatile long durableRegions;
  private volatile GrainBits durableGrains = NO_GRAINS;

  ResyncBitmapSegment(int number) {
    this.number = number;
  }

  /**
   * Restores a span at startup. The page of an exact one must be saved and synced before its use.
   *
   * @param isPageTrusted whether the page has every grain mark of the last run
   * @param wasPageSynced whether the last run synced the pages of exact spans
   */
  static ResyncBitmapSegment restore(
      int row, RegionRow saved, GrainPage page, boolean isPageTrusted, boolean wasPageSynced) {
    ResyncBitmapSegment span = new ResyncBitmapSegment(saved.span());
    for (int word = 0; word < GrainPage.WORDS; word++) {
      boolean isInRegion = (saved.regions() & regionOf(word)) != 0;
      // Any other grain was still waiting for its mark, so it was never written.
      if (isInRegion || saved.isExact()) {
        boolean isKnown = isPageTrusted || (!isInRegion && wasPageSynced && page.isIntact(word));
        span.marks.set(word, isKnown ? page.get(word) : -1);
      }
    }
    span.young = span.marks.copy();
    span.row = row;
    span.saved = saved;
    span.regions = saved.regions();
    span.isExact = saved.isExact();
    span.recentRegions[0] = saved.regions();
    span.durableRegions = saved.regions();
    span.durableGrains = saved.isExact() ? span.marks.copy() : NO_GRAINS;
    return span;
  }

  int number() {
    return number;
  }

  int row() {
    return row;
  }

  long regions() {
    return regions;
  }

  boolean hasEmptyRegions() {
    return emptyRegions != 0;
  }

  /** The regions that the row should have. */
  long wholeRegions() {
    return regions | emptyRegions;
  }

  boolean isInWholeRegion(int grain) {
    return (wholeRegions() & regionOf(grain / Integer.SIZE)) != 0;
  }

  /** Marks the regions without data until the next drop; returns whether it has to be saved. */
  boolean markEmptyRegions(ReplicaMetadata.Allocation allocation, ResyncMarkBudget budget) {
    if (hasEmptyRegions()) {
      return false;
    }
    for (int region = 0; region < REGIONS; region++) {
      if (allocation.isEmpty(number * GRAINS + region * REGION_GRAINS, REGION_GRAINS)) {
        emptyRegions |= 1L << region;
      }
    }
    budget.addEmptySpans(hasEmptyRegions() ? 1 : 0);
    return hasEmptyRegions();
  }

  /** Gives its regions back to the budget. */
  void retire(ResyncMarkBudget budget) {
    budget.change(regions, 0);
    budget.addEmptySpans(hasEmptyRegions() ? -1 : 0);
  }

  /** Whether grains, the last included, have marks that are young and durable. */
  boolean isWritable(int first, int last) {
    long whole = durableRegions;
    GrainBits single = durableGrains;
    for (int word = first / Integer.SIZE; word <= last / Integer.SIZE; word++) {
      int durable = (whole & regionOf(word)) != 0 ? -1 : single.get(word);
      if ((mask(word, first, last) & ~(young.get(word) & durable)) != 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * Marks grains, the last included; returns whether the span has to be saved.
   *
   * @param mayWiden whether whole regions may be marked with them
   */
  boolean mark(int first, int last, boolean mayWiden, ResyncMarkBudget budget) {
    long before = wholeRegions();
    boolean needsPage = false;
    for (int word = first / Integer.SIZE; word <= last / Integer.SIZE; word++) {
      int mask = mask(word, first, last);
      int added = mask & ~marks.get(word);
      young.set(word, young.get(word) | mask);
      marks.set(word, marks.get(word) | mask);

      long wanted = mayWiden ? regions | regionsFor(word, budget) : regions;
      if (wanted != regions) {
        budget.change(regions, wanted);
        regions = wanted;
      }
      if (added != 0 && (regions & regionOf(word)) == 0) {
        budget.add(Integer.bitCount(added));
        needsPage |= (emptyRegions & regionOf(word)) == 0;
      }
    }
    isExact |= needsPage;
    return needsPage || wholeRegions() != before;
  }

  /** The regions that are worth marking whole, now that this word was marked. */
  private long regionsFor(int word, ResyncMarkBudget budget) {
    long own = regionOf(word);
    long near = own | own << 1;
    if ((regions & near) == near) {
      return 0;
    }
    int end = marks.get(word) == -1 ? word + 1 : word;
    int filled = 0;
    while (filled < Math.min(end, MAX_REGIONS_AHEAD * WORDS_PER_REGION_AHEAD)
        && marks.get(end - filled - 1) == -1) {
      filled++;
    }
    int region = word / GrainBits.REGION_WORDS;
    if (filled > 0) {
      // The stream's next regions become durable while it writes this one.
      return ((2L << (filled / WORDS_PER_REGION_AHEAD)) - 1) << region;
    }
    int limit =
        own == firstRegion() ? ResyncMarkBudget.KEPT_REGIONS : ResyncMarkBudget.SPARE_REGIONS;
    return budget.regions() < limit || marks.countIn(region) >= BUSY_GRAINS ? own : 0;
  }

  /** A partition's first region is preferred: a small volume has no others, and doesn't fill it. */
  private long firstRegion() {
    return number == 0 ? 1 : 0;
  }

  boolean isMarked(int grain) {
    return (marks.get(grain / Integer.SIZE) & (1 << (grain % Integer.SIZE))) != 0;
  }

  void copyMarksTo(GrainSet partition) {
    if (marks.regionsWith(1) == 0) {
      return;
    }
    long[] words = new long[GRAINS / Long.SIZE];
    for (int word = 0; word < GrainPage.WORDS; word++) {
      words[word / 2] |= Integer.toUnsignedLong(marks.get(word)) << (word % 2 * Integer.SIZE);
    }
    partition.addBits(number * GRAINS, BitSet.valueOf(words));
  }

  void rotate() {
    if (wholeRegions() != 0 || isExact) {
      young = new GrainBits();
    }
  }

  /** Drops the old marks, and regions beyond the budget; returns whether it has to be saved. */
  boolean drop(ResyncMarkBudget budget) {
    if (wholeRegions() == 0 && !isExact) {
      return false;
    }
    System.arraycopy(recentRegions, 0, recentRegions, 1, STICKY_CLEARINGS - 1);
    recentRegions[0] = marks.regionsWith(1);
    long recent = Arrays.stream(recentRegions).reduce(0, (a, b) -> a | b);
    long before = regions;
    if (budget.regions() <= ResyncMarkBudget.SPARE_REGIONS) {
      regions &= recent;
    } else if (budget.regions() <= ResyncMarkBudget.KEPT_REGIONS) {
      regions &= marks.regionsWith(BUSY_GRAINS) | (recent & firstRegion());
    } else {
      regions = 0;
    }
    budget.change(before, regions);
    boolean hasShrunk = (before | emptyRegions) != regions;
    budget.addEmptySpans(hasEmptyRegions() ? -1 : 0);
    emptyRegions = 0;
    marks = young.copy();
    boolean wasExact = isExact;
    isExact = (isExact && recent != 0) || (marks.regionsWith(1) & ~regions) != 0;
    durableRegions = durableRegions & regions;
    durableGrains = durableGrains.within(marks);
    stagedGrains = stagedGrains.within(marks);
    return hasShrunk || isExact != wasExact || (isExact && recentRegions[0] != 0);
  }

  /** Gives back the regions without marked grains; returns whether it has to be saved. */
  boolean releaseUnusedRegions(ResyncMarkBudget budget) {
    long before = regions;
    regions &= marks.regionsWith(1);
    budget.change(before, regions);
    durableRegions = durableRegions & wholeRegions();
    return regions != before;
  }

  /** Gives the span its place in the files. */
  void place(int newRow) {
    row = newRow;
  }

  /** Returns a copy of the grain marks. */
  GrainBits marks() {
    return marks.copy();
  }

  /** Begins a commit; returns the row that it saves. */
  RegionRow stage(PartitionKey key) {
    stagedGrains = isExact ? marks.copy() : NO_GRAINS;

    return new RegionRow(key, number, wholeRegions(), isExact);
  }

  /** Whether the commit has to write this row. Until its end, the disk may then have either. */
  boolean replaceRow(RegionRow staged) {
    saved = staged.equals(saved) ? saved : null;
    return saved == null;
  }

  /** Ends a commit. What was dropped meanwhile doesn't count: the next commit erases it. */
  void committed(RegionRow staged) {
    saved = staged;
    durableRegions = staged.regions() & wholeRegions();
    durableGrains = stagedGrains;
  }

  static long regionOf(int word) {
    return 1L << (word / GrainBits.REGION_WORDS);
  }

  /** The bits of a word that stand for grains from first to last. */
  private static int mask(int word, int first, int last) {
    int start = word * Integer.SIZE;
    return (-1 << Math.max(0, first - start))
        & (-1 >>> Math.max(0, start + Integer.SIZE - 1 - last));
  }
}
