package io.sandrift.volume.backup.transfer;

import io.sandrift.volume.backup.format.Repository;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A short sorted list of ranges of a volume's 1 MiB pieces, such as the damaged parts of a backup.
 * If there are too many ranges, the nearest ones are merged. Immutable.
 *
 * @param ranges that neither overlap nor touch
 */
public record PieceRanges(List<Range> ranges) {

  public static final PieceRanges NONE = new PieceRanges(List.of());

  /** Lists of damage are kept in ZooKeeper, so they must stay short. */
  private static final int MAX_RANGES = 32;

  /**
   * @param end the first piece after the range
   */
  public record Range(long first, long end) {

    /** The pieces that a range of bytes touches. */
    public static Range ofBytes(long offset, long length) {
      return new Range(offset / Repository.PIECE_BYTES, piecesIn(offset + length));
    }
  }

  public PieceRanges {
    ranges = List.copyOf(ranges);
  }

  /** How many pieces so many bytes need. */
  public static long piecesIn(long bytes) {
    return (bytes + Repository.PIECE_BYTES - 1) / Repository.PIECE_BYTES;
  }

  /** Adds a range. If there are too many, the nearest two become one, with the gap between them. */
  public PieceRanges with(long first, long end) {
    List<Range> sorted = new ArrayList<>(ranges);
    sorted.add(new Range(first, end));
    sorted.sort(Comparator.comparingLong(Range::first));
    int nearest = 1;
    for (int i = 1; i < sorted.size(); ) {
      if (gapBefore(sorted, i) <= 0) {
        joinWithPrevious(sorted, i);
      } else {
        nearest = gapBefore(sorted, i) < gapBefore(sorted, nearest) ? i : nearest;
        i++;
      }
    }
    if (sorted.size() > MAX_RANGES) {
      joinWithPrevious(sorted, nearest);
    }
    return new PieceRanges(sorted);
  }

  private static long gapBefore(List<Range> sorted, int index) {
    return sorted.get(index).first() - sorted.get(index - 1).end();
  }

  private static void joinWithPrevious(List<Range> sorted, int index) {
    Range later = sorted.remove(index);
    Range earlier = sorted.get(index - 1);
    sorted.set(index - 1, new Range(earlier.first(), Math.max(earlier.end(), later.end())));
  }

  /** One range that includes all of these. */
  public PieceRanges joined() {
    return hasAny() ? with(ranges.get(0).first(), ranges.get(ranges.size() - 1).end()) : this;
  }

  public boolean contains(long piece) {
    return ranges.stream().anyMatch(range -> range.first() <= piece && piece < range.end());
  }

  public boolean hasAny() {
    return !ranges.isEmpty();
  }

  /** Such as {@code bytes 0 to 1048575}, within a volume of that size. */
  public String describe(long sizeBytes) {
    return ranges.stream()
        .map(
            range ->
                range.first() * Repository.PIECE_BYTES
                    + " to "
                    + (Math.min(sizeBytes, range.end() * Repository.PIECE_BYTES) - 1))
        .collect(
            Collectors.joining(
                ", ", ranges.size() < MAX_RANGES ? "bytes " : "parts of bytes ", ""));
  }
}
