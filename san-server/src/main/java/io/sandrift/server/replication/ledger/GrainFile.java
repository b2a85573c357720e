package io.sandrift.server.replication.ledger;

import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * The file that holds a disk's resync bitmaps, in which each bit (a mark) says that one grain (64
 * KiB) of a replica has changed. It has one {@link GrainPage} for each {@link ResyncBitmapSegment},
 * which covers 1 GiB. Page 0 holds the format number. Only the thread that writes the replica
 * metadata uses it.
 *
 * <p>The current marks are on the heap. A commit writes a segment's page with every grain of its
 * marked 16 MiB regions set, so after a kill those regions are resynced completely. Only an orderly
 * stop writes their exact marks. The file grows in steps that are written and synced before their
 * use.
 */
final class GrainFile {

  /** For 256 GiB of partitions. */
  private static final int SEGMENT_BYTES = 1 << 20;

  private static final int SEGMENT_PAGES = SEGMENT_BYTES / GrainPage.BYTES;

  /** Not zeros, which a file system or a backup may turn into holes. */
  private static final byte FILLER = -1;

  private final ExtentFile file;

  /** By page, the spans whose pages have whole regions. */
  private final Map<Integer, ResyncBitmapSegment> coarse = new HashMap<>();

  private long filledBytes;
  private boolean needsSync;

  GrainFile(ExtentFile file) {
    this.file = file;
  }

  /**
   * Keeps the file's contents up to this page; later pages are overwritten before use. Must be
   * called first.
   */
  void keepUpTo(int lastPage) throws IOException {
    long keptBytes = lastPage == 0 ? 0 : (lastPage / SEGMENT_PAGES + 1L) * SEGMENT_BYTES;
    filledBytes = Math.min(file.size(), keptBytes);
  }

  /** The file grows if it lacks the page, which then fails its checksums. */
  GrainPage page(int number) throws IOException {
    growFor(number);
    return new GrainPage(read(number), number);
  }

  /** Writes a new span's page, without marks. */
  void provide(int number) throws IOException {
    growFor(number);
    write(number, 0, new GrainBits());
  }

  private void growFor(int number) throws IOException {
    for (long start = filledBytes - filledBytes % SEGMENT_BYTES;
        start <= (long) number * GrainPage.BYTES;
        start += SEGMENT_BYTES) {
      fillTo(start + SEGMENT_BYTES);
    }
  }

  /** Brings a span's page up to date with the row that is about to be saved. */
  void save(ResyncBitmapSegment span, RegionRow row, GrainBits marks) throws IOException {
    needsSync |= row.isExact();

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
    for (ResyncBitmapSegment span : coarse.values()) {
      write(span.row(), 0, span.marks());
    }
    file.sync();
  }

  private ByteBuffer read(int number) throws IOException {
    ByteBuffer page = ByteBuffer.allocate(GrainPage.BYTES);
    file.readBesideBadSectors(page, (long) number * GrainPage.BYTES);
    return page.clear();
  }

  private void write(int number, long wholeRegions, GrainBits marks) throws IOException {
    byte[] bytes = new byte[GrainPage.BYTES];
    GrainPage page = new GrainPage(ByteBuffer.wrap(bytes), number);
    for (int word = 0; word < GrainPage.WORDS; word++) {
      page.set(
          word, (wholeRegions & ResyncBitmapSegment.regionOf(word)) != 0 ? -1 : marks.get(word));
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
      ByteBuffer.wrap(filler).putInt(MirroredTable.FORMAT);
    }
    file.write(ByteBuffer.wrap(filler), filledBytes);
    file.sync();
    filledBytes = end;
  }
}
