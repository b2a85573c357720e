package io.sandrift.server.mirroring.transfer;

import io.sandrift.server.hosting.snapshot.ChangedRanges;
import io.sandrift.server.mirroring.link.Pieces;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Turns lists of ranges into the batches that a standby asks for. The lists come in pages, and only
 * one page is in memory. Does no I/O of its own; used by one thread.
 */
final class Batches {

  /** Lists ranges from an offset on. */
  @FunctionalInterface
  interface Pages {
    ChangedRanges from(long offset);
  }

  /**
   * The work up to an offset.
   *
   * @param fetched the standby needs these, whatever it has
   * @param compared the standby has data here, and needs only those that differ
   * @param zeroed these read as zeros at the other site
   * @param end all before it is done once this and the earlier batches are
   * @param shownEnd what that offset would be if the page's ranges were spread evenly. Progress is
   *     shown by this, since a thin volume may have all its data in one place
   */
  record Batch(
      List<Pieces.Piece> fetched,
      List<Pieces.Piece> compared,
      List<ChangedRanges.Range> zeroed,
      long end,
      long shownEnd) {

    long bytes() {
      return Pieces.bytes(fetched) + Pieces.bytes(compared);
    }
  }

  private final int maxBytes;
  private final long sourceBytes;
  private final Predicate<Batch> consumer;
  private final List<Pieces.Piece> fetched = new ArrayList<>();
  private final List<Pieces.Piece> compared = new ArrayList<>();
  private final List<ChangedRanges.Range> zeroed = new ArrayList<>();
  private long bytes;
  private boolean isStopped;
  private long pageStart;
  private double offsetsPerByte;
  private long bytesOfPage;

  /**
   * @param maxBytes a power of two
   * @param sourceBytes the size of the other site's snapshot
   * @param consumer returns false to get no more
   */
  Batches(int maxBytes, long sourceBytes, Predicate<Batch> consumer) {
    this.maxBytes = maxBytes;
    this.sourceBytes = sourceBytes;
    this.consumer = consumer;
  }

  /**
   * Whether another site's page has ascending ranges of whole sectors, between the offset and the
   * snapshot's end, and makes progress.
   */
  static boolean isValid(ChangedRanges page, long offset, long sizeBytes) {
    long end = page.next() < 0 ? sizeBytes : page.next();
    long at = offset;
    for (ChangedRanges.Range range : page.ranges()) {
      if (range.offset() < at
          || range.length() <= 0
          || range.length() > end - range.offset()
          || (range.offset() | range.length()) % 512 != 0) {
        return false;
      }
      at = range.offset() + range.length();
    }
    return page.next() < 0 || (end > offset && end <= sizeBytes && end % 512 == 0);
  }

  /** Passes on the changes since the base. Returns false if the consumer has stopped it. */
  boolean ofChanges(Pages changes, long from) {
    for (long offset = from; offset < sourceBytes && !isStopped; ) {
      ChangedRanges page = changes.from(offset);
      beginPage(page, offset, page.next() < 0 ? sourceBytes : page.next());
      for (ChangedRanges.Range range : page.ranges()) {
        if (range.isZero()) {
          zero(range.offset(), range.length());
        } else {
          add(fetched, range.offset(), range.offset() + range.length());
        }
      }
      offset = page.next() < 0 ? sourceBytes : page.next();
      emit(offset);
    }
    return !isStopped;
  }

  /**
   * Passes on all ranges in which either site has data. Returns false if the consumer has stopped
   * it.
   *
   * @param ownBytes the size of the standby's volume or snapshot
   */
  boolean ofComparison(Pages theirs, Pages own, long ownBytes, long from) {
    long size = Math.max(sourceBytes, ownBytes);
    ChangedRanges none = new ChangedRanges(List.of(), -1);
    for (long offset = from; offset < size && !isStopped; ) {
      ChangedRanges theirPage = offset < sourceBytes ? theirs.from(offset) : none;
      ChangedRanges ownPage = offset < ownBytes ? own.from(offset) : none;
      long end =
          Math.min(
              theirPage.next() < 0 ? size : theirPage.next(),
              ownPage.next() < 0 ? size : ownPage.next());
      beginPage(theirPage, offset, end);
      compare(withData(theirPage), withData(ownPage), offset, end);
      offset = end;
      emit(offset);
    }
    return !isStopped;
  }

  private void beginPage(ChangedRanges page, long start, long end) {
    long listed =
        page.ranges().stream()
            .filter(range -> !range.isZero())
            .mapToLong(ChangedRanges.Range::length)
            .sum();
    pageStart = start;
    offsetsPerByte = (double) (end - start) / Math.max(1, listed);
    bytesOfPage = 0;
  }

  /** The ends of a page's ranges by their offsets. */
  private static NavigableMap<Long, Long> withData(ChangedRanges page) {
    NavigableMap<Long, Long> ends = new TreeMap<>();
    page.ranges().stream()
        .filter(range -> !range.isZero())
        .forEach(range -> ends.put(range.offset(), range.offset() + range.length()));
    return ends;
  }

  private void compare(
      NavigableMap<Long, Long> theirs, NavigableMap<Long, Long> own, long from, long end) {
    for (long at = from; at < end && !isStopped; ) {
      long next = Math.min(end, Math.min(nextBorder(theirs, at), nextBorder(own, at)));
      if (covers(theirs, at)) {
        add(covers(own, at) ? compared : fetched, at, next);
      } else if (covers(own, at)) {
        zero(at, next - at);
      }
      at = next;
    }
  }

  private static boolean covers(NavigableMap<Long, Long> ranges, long offset) {
    Map.Entry<Long, Long> before = ranges.floorEntry(offset);
    return before != null && before.getValue() > offset;
  }

  private static long nextBorder(NavigableMap<Long, Long> ranges, long offset) {
    return covers(ranges, offset)
        ? Objects.requireNonNull(ranges.floorEntry(offset)).getValue()
        : Objects.requireNonNullElse(ranges.higherKey(offset), Long.MAX_VALUE);
  }

  private void add(List<Pieces.Piece> pieces, long from, long to) {
    for (long at = from; at < to && !isStopped; ) {
      int length = (int) Math.min(to - at, maxBytes - at % maxBytes);
      if (bytes + length > maxBytes || isFull()) {
        emit(at);
      }
      pieces.add(new Pieces.Piece(at, length, ""));
      bytes += length;
      at += length;
    }
  }

  private void zero(long offset, long length) {
    if (isFull()) {
      emit(offset);
    }
    zeroed.add(new ChangedRanges.Range(offset, length, true));
  }

  private boolean isFull() {
    return fetched.size() + compared.size() + zeroed.size() >= Pieces.MAX_COUNT;
  }

  private void emit(long end) {
    bytesOfPage += bytes;
    long shownEnd = pageStart + (long) (bytesOfPage * offsetsPerByte);
    isStopped =
        isStopped
            || !consumer.test(
                new Batch(
                    List.copyOf(fetched),
                    List.copyOf(compared),
                    List.copyOf(zeroed),
                    end,
                    shownEnd));
    fetched.clear();
    compared.clear();
    zeroed.clear();
    bytes = 0;
  }
}
