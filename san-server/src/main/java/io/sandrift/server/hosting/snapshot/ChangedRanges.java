package io.sandrift.server.hosting.snapshot;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * One page of a list of the byte ranges in which two snapshots may differ.
 *
 * @param ranges in ascending order
 * @param next the offset at which the next page begins; -1 if this is the last
 */
public record ChangedRanges(List<Range> ranges, long next) {

  /**
   * @param isZero whether it is known to read as zeros now
   */
  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  @JsonPropertyOrder({"offset", "length", "isZero"})
  public record Range(long offset, long length, boolean isZero) {}

  public ChangedRanges {
    ranges = List.copyOf(ranges);
  }

  /**
   * Merges the ranges that several servers found from {@code offset} on, up to where all have
   * searched.
   */
  static ChangedRanges merge(Collection<ChangedRanges> pages, long offset, long sizeBytes) {
    long end =
        pages.stream()
            .mapToLong(ChangedRanges::next)
            .filter(next -> next >= 0)
            .reduce(sizeBytes, Math::min);
    List<Range> merged = new ArrayList<>();
    pages.stream()
        .flatMap(page -> page.ranges.stream())
        .sorted(Comparator.comparingLong(Range::offset))
        .forEachOrdered(
            range ->
                append(
                    merged,
                    Math.max(offset, range.offset),
                    Math.min(end, range.offset + range.length),
                    range.isZero));
    return new ChangedRanges(merged, end < sizeBytes ? end : -1);
  }

  private static void append(List<Range> ranges, long from, long to, boolean isZero) {
    if (from >= to) {
      return;
    }
    Range last = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
    if (last != null && last.offset + last.length == from && last.isZero == isZero) {
      ranges.set(ranges.size() - 1, new Range(last.offset, to - last.offset, isZero));
    } else {
      ranges.add(new Range(from, to - from, isZero));
    }
  }
}
