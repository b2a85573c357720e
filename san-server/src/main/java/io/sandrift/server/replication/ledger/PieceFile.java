package io.sandrift.server.replication.ledger;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The file of piece marks. Page 0 has the format. Owned by the ledger's thread.
 *
 * <p>Pages are mapped, so that marks survive a kill. A segment is written and synced before it is
 * mapped, so a full disk is an exception here and not a SIGBUS on an event loop.
 *
 * <p>That doesn't hold on a copy-on-write file system. There the pages are on the heap, and the
 * file says "all marked" until {@link #sync}. After a kill the marked regions then count whole.
 */
final class PieceFile {

  /** One mapping, for 256 GiB of partitions. */
  private static final int SEGMENT_BYTES = 1 << 20;

  private static final int SEGMENT_PAGES = SEGMENT_BYTES / PiecePage.BYTES;

  /** Not zeros, which a file system or a backup may turn into holes. */
  private static final byte FILLER = -1;

  private final LedgerFiles.File file;
  private final List<ByteBuffer> segments = new ArrayList<>();
  private final boolean isMapped;
  private long filledBytes;

  PieceFile(LedgerFiles files) throws IOException {
    this.file = files.open("pieces");
    this.isMapped = file.isWrittenInPlace();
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
  PiecePage page(int number) throws IOException {
    while (segments.size() <= number / SEGMENT_PAGES) {
      long start = (long) segments.size() * SEGMENT_BYTES;
      fillTo(start + SEGMENT_BYTES);
      segments.add(isMapped ? file.map(start, SEGMENT_BYTES) : moveToHeap(start));
    }
    return pageIn(segments.get(number / SEGMENT_PAGES), number);
  }

  private static PiecePage pageIn(ByteBuffer segment, int number) {
    return new PiecePage(
        segment.slice(number % SEGMENT_PAGES * PiecePage.BYTES, PiecePage.BYTES), number);
  }

  private ByteBuffer moveToHeap(long start) throws IOException {
    byte[] saved = file.read(start, SEGMENT_BYTES);
    ByteBuffer allMarked = ByteBuffer.wrap(saved.clone());
    int first = (int) (start / PiecePage.BYTES);
    for (int number = Math.max(1, first); number < first + SEGMENT_PAGES; number++) {
      PiecePage page = pageIn(allMarked, number);
      for (int word = 0; word < PiecePage.WORDS; word++) {
        page.set(word, -1);
      }
    }
    file.write(start, allMarked.array());
    file.sync();
    return ByteBuffer.wrap(saved);
  }

  /** Makes the marks durable. None may be made afterwards. */
  void sync() throws IOException {
    if (isMapped) {
      file.syncMapped();
      return;
    }
    for (int i = 0; i < segments.size(); i++) {
      file.write((long) i * SEGMENT_BYTES, segments.get(i).array());
    }
    file.sync();
  }

  private void fillTo(long end) throws IOException {
    if (filledBytes >= end) {
      return;
    }
    byte[] filler = new byte[(int) (end - filledBytes)];
    Arrays.fill(filler, FILLER);
    if (filledBytes == 0) {
      ByteBuffer.wrap(filler).putInt(LedgerFiles.FORMAT);
    }
    file.write(filledBytes, filler);
    file.sync();
    filledBytes = end;
  }
}
