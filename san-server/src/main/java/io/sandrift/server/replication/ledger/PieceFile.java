package io.sandrift.server.replication.ledger;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The mapped file of piece marks. Page 0 has the format. A segment is written and synced before it
 * is mapped, so a full disk is an exception here and not a SIGBUS on an event loop. Owned by the
 * ledger's thread.
 */
final class PieceFile {

  /** One mapping, for 256 GiB of partitions. */
  private static final int SEGMENT_BYTES = 1 << 20;

  private static final int SEGMENT_PAGES = SEGMENT_BYTES / PiecePage.BYTES;

  /** Not zeros, which a file system or a backup may turn into holes. */
  private static final byte FILLER = -1;

  private final LedgerFiles.File file;
  private final List<ByteBuffer> segments = new ArrayList<>();
  private long filledBytes;

  PieceFile(LedgerFiles files) throws IOException {
    this.file = files.open("pieces");
  }

  /** To be called first: takes over the file up to this page. The rest is filled before use. */
  void keepUpTo(int lastPage) throws IOException {
    long keptBytes = lastPage == 0 ? 0 : (lastPage / SEGMENT_PAGES + 1L) * SEGMENT_BYTES;
    filledBytes = Math.min(file.size(), keptBytes);
  }

  /** The file grows if it lacks the page, which then is not whole. */
  PiecePage page(int number) throws IOException {
    while (segments.size() <= number / SEGMENT_PAGES) {
      long start = (long) segments.size() * SEGMENT_BYTES;
      fillTo(start + SEGMENT_BYTES);
      segments.add(file.map(start, SEGMENT_BYTES));
    }
    ByteBuffer segment = segments.get(number / SEGMENT_PAGES);
    return new PiecePage(
        segment.slice(number % SEGMENT_PAGES * PiecePage.BYTES, PiecePage.BYTES), number);
  }

  void sync() throws IOException {
    file.syncMapped();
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
