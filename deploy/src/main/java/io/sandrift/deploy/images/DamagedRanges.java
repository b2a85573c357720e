package io.sandrift.deploy.images;

import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks the ranges that a copy cannot read from its source, and decides whether they are skipped
 * ({@code --skip-damaged}) or fail the copy. A range that is found in several passes is listed
 * once. Used by one thread.
 */
public final class DamagedRanges {

  private static final String ADVICE = "; add --skip-damaged to continue with the rest";

  private final boolean isSkipped;

  /** Maps each range's start to its end. Adjacent ranges are merged. */
  private final TreeMap<Long, Long> ranges = new TreeMap<>();

  private DamagedRanges(boolean isSkipped) {
    this.isSkipped = isSkipped;
  }

  /** The first damage ends the copy. */
  public static DamagedRanges refused() {
    return new DamagedRanges(false);
  }

  public static DamagedRanges skipped() {
    return new DamagedRanges(true);
  }

  public boolean isSkipped() {
    return isSkipped;
  }

  /**
   * Reports damage that the source is able to skip.
   *
   * @throws IOException with the cause, unless damage is skipped
   */
  public void found(String cause) throws IOException {
    if (!isSkipped) {
      throw new IOException(cause + ADVICE);
    }
  }

  /** Like {@link #found}, and also records the range of the volume that is lost. */
  public void lost(long offset, long length, String cause) throws IOException {
    found(cause);
    long begin = offset;
    long end = offset + length;
    for (Map.Entry<Long, Long> near = ranges.floorEntry(end);
        near != null && near.getValue() >= begin;
        near = ranges.floorEntry(end)) {
      begin = Math.min(begin, near.getKey());
      end = Math.max(end, near.getValue());
      ranges.remove(near.getKey());
    }
    if (end > begin) {
      ranges.put(begin, end);
    }
  }

  /** Names a range in a message. */
  public static String bytes(long offset, long length) {
    return "bytes %d to %d (%s)".formatted(offset, offset + length - 1, new ByteSize(length));
  }

  public List<Range> ranges() {
    return ranges.entrySet().stream()
        .map(range -> new Range(range.getKey(), range.getValue() - range.getKey(), false))
        .toList();
  }

  /** Lines for the user; none if nothing was lost. */
  public List<String> report() {
    List<String> lines = new ArrayList<>();
    if (!ranges.isEmpty()) {
      lines.add(
          "Warning: skipped %s of the volume, %s in all:"
              .formatted(
                  Words.counted(ranges.size(), "damaged range"),
                  new ByteSize(ranges().stream().mapToLong(Range::length).sum())));
      ranges().forEach(range -> lines.add("  " + bytes(range.offset(), range.length())));
    }
    return lines;
  }
}
