package io.sandrift.server.store;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Tracks a volume's changes that are not durable yet: the files written, and whether its extent map
 * changed. Safe for all threads.
 *
 * <p>A writer sets a mark after writing; the syncer takes the marks and then syncs. So the sync
 * covers the writes of every mark taken, and a later write sets a new mark.
 */
final class UnsyncedFiles {

  private final FileMarks files = new FileMarks();
  private final FileMarks pieceFiles = new FileMarks();
  private final AtomicBoolean isMapDirty = new AtomicBoolean();
  private final LongAdder bytes = new LongAdder();
  private final LongAdder bytesOfStore;

  /** Counts of flushes begun and ended. A flush in between may hold marks. */
  private final AtomicLong flushesBegun = new AtomicLong();

  private final AtomicLong flushesEnded = new AtomicLong();

  /**
   * @param bytesOfStore the sum of {@link #bytes} over all volumes
   */
  UnsyncedFiles(LongAdder bytesOfStore) {
    this.bytesOfStore = bytesOfStore;
  }

  /** A file of whole units. */
  void markFile(int index) {
    files.mark(index);
  }

  /** A file of the layers' 64 KiB slots. */
  void markPieceFile(int index) {
    pieceFiles.mark(index);
  }

  /** Counts bytes that were written; says nothing of which file they are in. */
  void count(int written) {
    bytes.add(written);
    bytesOfStore.add(written);
  }

  void forgetBytes() {
    bytesOfStore.add(-bytes.sumThenReset());
  }

  /** Bytes written since the marks were last taken, or a little more. */
  long bytes() {
    return bytes.sum();
  }

  void markMap() {
    isMapDirty.set(true);
  }

  boolean isMapDirty() {
    return isMapDirty.get();
  }

  void flushBegan() {
    flushesBegun.incrementAndGet();
  }

  /** To be called once the marks that the flush has taken are durable, or marked again. */
  void flushEnded() {
    flushesEnded.incrementAndGet();
  }

  /**
   * Whether all writes so far are durable: nothing is marked, and no flush held marks during the
   * check.
   */
  boolean isDurable() {
    long ended = flushesEnded.get();
    return isClean() && flushesBegun.get() == ended;
  }

  private boolean isClean() {
    return !isMapDirty.get() && files.isEmpty() && pieceFiles.isEmpty();
  }

  /** Returns the marked files of whole units, and clears their marks. */
  List<Integer> takeFiles() {
    forgetBytes();
    return files.take();
  }

  List<Integer> takePieceFiles() {
    return pieceFiles.take();
  }

  /** Returns whether the map is marked, and clears the mark. */
  boolean takeMap() {
    return isMapDirty.getAndSet(false);
  }

  private static final class FileMarks {
    private static final BitSet NONE = new BitSet(0);

    /** Replaced and never changed, so that a write to a marked file takes no lock. */
    private volatile BitSet marks = NONE;

    void mark(int index) {
      if (!marks.get(index)) {
        add(index);
      }
    }

    private synchronized void add(int index) {
      BitSet more = new BitSet();
      more.or(marks);
      more.set(index);
      marks = more;
    }

    boolean isEmpty() {
      return marks.isEmpty();
    }

    synchronized List<Integer> take() {
      List<Integer> taken = new ArrayList<>(2);
      for (int index = marks.nextSetBit(0); index >= 0; index = marks.nextSetBit(index + 1)) {
        taken.add(index);
      }
      marks = NONE;
      return taken;
    }
  }
}
