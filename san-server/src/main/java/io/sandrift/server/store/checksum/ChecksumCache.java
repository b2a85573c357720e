package io.sandrift.server.store.checksum;

import io.sandrift.server.store.cache.StoreCache;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Caches recently used checksums for the files of all stores, which saves short reads and writes a
 * system call. It is write-through, so it holds nothing that the files lack. Safe for all threads,
 * and never locked during I/O.
 */
final class ChecksumCache {

  /** A line has the checksums of 256 KiB. */
  static final int LINE_BLOCKS = 64;

  private static final int LINE_BYTES = 48 + LINE_BLOCKS * Long.BYTES;

  static final int LINES = (int) (StoreCache.CHECKSUM_BYTES / LINE_BYTES);

  private static final int STRIPES = 1024;

  static final ChecksumCache SHARED = new ChecksumCache();

  /** Reads the checksums of one line from the file; null if it may not wait for that. */
  interface Loader {
    long @Nullable [] load(int first) throws IOException;
  }

  private record Line(Object file, int number, long[] sums) {
    boolean is(Object otherFile, int otherNumber) {
      return number == otherNumber && file.equals(otherFile);
    }
  }

  /** Counts changes, so that a line which changed while it was read isn't kept. */
  private static final class Stripe {
    private volatile long changes;
  }

  private final AtomicReferenceArray<@Nullable Line> lines = new AtomicReferenceArray<>(LINES);
  private final Stripe[] stripes = new Stripe[STRIPES];

  ChecksumCache() {
    Arrays.setAll(stripes, i -> new Stripe());
  }

  static boolean isInOneLine(int first, int count) {
    return first % LINE_BLOCKS + count <= LINE_BLOCKS;
  }

  /**
   * The checksums of blocks {@linkplain #isInOneLine in one line}; null if the loader gives none.
   */
  long @Nullable [] get(Object file, int first, int count, Loader loader) throws IOException {
    int number = first / LINE_BLOCKS;
    int place = placeOf(file, number);
    Line line = lines.get(place);
    if (line == null || !line.is(file, number)) {
      Stripe stripe = stripes[place % STRIPES];
      long changes = stripe.changes;
      long[] loaded = loader.load(number * LINE_BLOCKS);
      if (loaded == null) {
        return null;
      }
      line = new Line(file, number, loaded);
      synchronized (stripe) {
        if (stripe.changes == changes) {
          lines.set(place, line);
        }
      }
    }
    return Arrays.copyOfRange(line.sums, first % LINE_BLOCKS, first % LINE_BLOCKS + count);
  }

  /**
   * To be called after each write to a file.
   *
   * @param isWritten false if the write has failed, so that the file's checksums are unknown
   */
  void changed(Object file, int first, long[] sums, boolean isWritten) {
    for (int at = first, end = first + sums.length; at < end; ) {
      int number = at / LINE_BLOCKS;
      int count = Math.min(end - at, LINE_BLOCKS - at % LINE_BLOCKS);
      int place = placeOf(file, number);
      Stripe stripe = stripes[place % STRIPES];
      synchronized (stripe) {
        stripe.changes++;
        Line line = lines.get(place);
        if (line != null && line.is(file, number)) {
          System.arraycopy(sums, at - first, line.sums, at % LINE_BLOCKS, count);
          lines.set(place, isWritten ? line : null);
        }
      }
      at += count;
    }
  }

  private static int placeOf(Object file, int number) {
    return Math.floorMod(System.identityHashCode(file) + (long) number, LINES);
  }
}
