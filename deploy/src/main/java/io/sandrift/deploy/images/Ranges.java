package io.sandrift.deploy.images;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the byte ranges to copy, in ascending order. It fetches them a page at a time,
 * since there may be millions.
 */
public final class Ranges {

  /** Some ranges, perhaps none, and the offset of the next page. */
  public record Page(List<Range> ranges, long nextOffset) {}

  /** Where pages come from. */
  public interface Pages {
    Page at(long offset) throws IOException;
  }

  private final Pages pages;
  private final long end;
  private final ArrayDeque<Range> fetched = new ArrayDeque<>();
  private long nextPage;

  /** What lies beyond {@code end} is left out. */
  public Ranges(long begin, long end, Pages pages) {
    this.nextPage = begin;
    this.end = end;
    this.pages = pages;
  }

  static Ranges of(Range only) {
    return new Ranges(only.offset(), only.end(), at -> new Page(List.of(only), only.end()));
  }

  /**
   * Returns these ranges, cut off at an earlier end. Call this only before any range has been
   * taken.
   */
  Ranges before(long earlierEnd) {
    return new Ranges(nextPage, Math.min(end, earlierEnd), pages);
  }

  public boolean isEmpty() throws IOException {
    while (fetched.isEmpty() && nextPage < end) {
      Page page = pages.at(nextPage);
      if (page.nextOffset() <= nextPage) {
        throw new IOException("the list of ranges doesn't get beyond byte " + nextPage);
      }
      page.ranges().stream().filter(range -> range.offset() < end).forEach(fetched::add);
      nextPage = page.nextOffset();
    }
    return fetched.isEmpty();
  }

  /**
   * Returns the next range, or null after the last. A range of data is limited to the given length;
   * a range of zeros is not.
   */
  @Nullable Range next(int maxDataBytes) throws IOException {
    if (isEmpty()) {
      return null;
    }
    Range range = fetched.remove();
    long length = Math.min(range.end(), end) - range.offset();
    if (!range.isZero() && length > maxDataBytes) {
      fetched.addFirst(new Range(range.offset() + maxDataBytes, length - maxDataBytes, false));
      length = maxDataBytes;
    }
    return new Range(range.offset(), length, range.isZero());
  }
}
