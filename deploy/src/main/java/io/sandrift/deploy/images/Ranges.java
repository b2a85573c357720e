package io.sandrift.deploy.images;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What is to be copied, ascending. Fetched a page at a time, since there may be millions. */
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

  /** The same up to an earlier end; only before any range is taken. */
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

  /** The next range, of zeros or of at most so much data; null after the last. */
  @Nullable Range next(int mostDataBytes) throws IOException {
    if (isEmpty()) {
      return null;
    }
    Range range = fetched.remove();
    long length = Math.min(range.end(), end) - range.offset();
    if (!range.isZero() && length > mostDataBytes) {
      fetched.addFirst(new Range(range.offset() + mostDataBytes, length - mostDataBytes, false));
      length = mostDataBytes;
    }
    return new Range(range.offset(), length, range.isZero());
  }
}
