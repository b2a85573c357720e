package io.sandrift.server.replication.ledger;

import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The file of grain marks. Page 0 has the format. Owned by the ledger's thread.
 *
 * <p>Pages are mapped, so that marks survive a kill. A segment is written and synced before it is
 * mapped, so a full disk is an exception here and not a SIGBUS on an event loop.
 *
 * <p>That doesn't hold on a copy-on-write file system. There the marks are on the heap, and a
 * commit writes the page with all grains of its regions, which then count whole after a kill.
 */
final class GrainFile {

  /** One mapping, for 256 GiB of partitions. */
  private static final int SEGMENT_BYTES = 1 << 20;

  private static final int SEGMENT_PAGES = SEGMENT_BYTES / GrainPage.BYTES;

  /** Not zeros, which a file system or a backup may turn into holes. */
  private static final byte FILLER = -1;

  private final ExtentFile file;
  private final List<ByteBuffer> segments = new ArrayList<>();
  private final boolean isMapped;

  /** By page, the unmapped spans whose pages have whole regions. */
  private final Map<Integer, Span> coarse = new HashMap<>();

  private long filledBytes;
  private boolean needsSync;

  GrainFile(ExtentFile file) {
    this.file = file;
    this.isMapped = file.isMappable();
  }

  /**
   * Keeps the file's contents up to this page; later pages are overwritten before use. Must be
   * called first.
   */
  void keepUpTo(int lastPage) throws IOException {
    long keptBytes = lastPage == 0 ? 0 : (lastPage / SEGMENT_PAGES + 1L) * SEGMENT_BYTES;
    filledBytes = Math.min(file.size(), keptBytes);
  }

  /** The file grows if it lacks the page, which then is not whole. */
  GrainPage page(int number) throws IOException {
    GrainPage mapped = mapped(number);
    return mapped != null ? mapped : new GrainPage(read(number), number);
  }

  /** As {@link #page}, but null unless changing the page changes the file. */
  @Nullable GrainPage mapped(int number) throws IOException {
    for (long start = filledBytes - filledBytes % SEGMENT_BYTES;
        start <= (long) number * GrainPage.BYTES;
        start += SEGMENT_BYTES) {
      fillTo(start + SEGMENT_BYTES);
    }
    if (!isMapped) {
      return null;
    }
    while (segments.size() <= number / SEGMENT_PAGES) {
      segments.add(file.mapWritten((long) segments.size() * SEGMENT_BYTES, SEGMENT_BYTES));
    }
    ByteBuffer segment = segments.get(number / SEGMENT_PAGES);
    return new GrainPage(
        segment.slice(number % SEGMENT_PAGES * GrainPage.BYTES, GrainPage.BYTES), number);
  }

  /** As {@link #mapped}, for a new span. An unmapped page is written without marks. */
  @Nullable GrainPage provide(int number) throws IOException {
    GrainPage mapped = mapped(number);
    if (mapped == null) {
      write(number, 0, new GrainBits());
    }
    return mapped;
  }

  /** Brings a span's page up to date with the row that is about to be saved. */
  void save(Span span, RegionRow row, GrainBits marks) throws IOException {
    needsSync |= row.isExact();
    if (isMapped) {
      return;
    }
    write(span.row(), row.regions(), marks);
    if (row.regions() == 0) {
      coarse.remove(span.row());
    } else {
      coarse.put(span.row(), span);
    }
  }

  /** Makes the saved pages of exact spans durable. After a failure they must be saved again. */
  void syncExact() throws IOException {
    if (needsSync) {
      needsSync = false;
      file.sync();
    }
  }

  /** Makes the marks durable. None may be made afterwards. */
  void sync() throws IOException {
    for (Span span : coarse.values()) {
      write(span.row(), 0, span.marks());
    }
    file.sync();
  }

  private ByteBuffer read(int number) throws IOException {
    ByteBuffer page = ByteBuffer.allocate(GrainPage.BYTES);
    file.read(page, (long) number * GrainPage.BYTES);
    return page.clear();
  }

  private void write(int number, long wholeRegions, GrainBits marks) throws IOException {
    byte[] bytes = new byte[GrainPage.BYTES];
    GrainPage page = new GrainPage(ByteBuffer.wrap(bytes), number);
    for (int word = 0; word < GrainPage.WORDS; word++) {
      page.rewrite(word, (wholeRegions & Span.regionOf(word)) != 0 ? -1 : marks.get(word));
    }
    file.write(ByteBuffer.wrap(bytes), (long) number * GrainPage.BYTES);
  }

  private void fillTo(long end) throws IOException {
    if (filledBytes >= end) {
      return;
    }
    byte[] filler = new byte[(int) (end - filledBytes)];
    Arrays.fill(filler, FILLER);
    if (filledBytes == 0) {
      ByteBuffer.wrap(filler).putInt(LedgerTable.FORMAT);
    }
    file.write(ByteBuffer.wrap(filler), filledBytes);
    file.sync();
    filledBytes = end;
  }
}
