package io.sandrift.server.store.sync;

import java.util.BitSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Tracks a volume's changes that are not durable yet, so that a flush knows what to sync. It marks
 * each file that was written as dirty, and also the volume's extent map if that has changed. Safe
 * for all threads.
 *
 * <p>A writer sets a mark after writing; the syncer takes the marks and then syncs. So the sync
 * covers the writes of every mark taken, and a later write sets a new mark.
 */
public final class UnsyncedFiles {

  private final FileMarks files = new FileMarks();
  private final FileMarks grainFiles = new FileMarks();
  private final FileMarks checksums = new FileMarks();
  private final FileMarks grainChecksums = new FileMarks();
  private final AtomicBoolean isMapDirty = new AtomicBoolean();
  private final LongAdder bytes = new LongAdder();
  private final LongAdder bytesOfStore;

  /** Counts of flushes begun and ended. A flush in between may hold marks. */
  private final AtomicLong flushesBegun = new AtomicLong();

  private final AtomicLong flushesEnded = new AtomicLong();

  /**
   * @param bytesOfStore the total of {@link #bytes} over all volumes
   */
  public UnsyncedFiles(LongAdder bytesOfStore) {
    this.bytesOfStore = bytesOfStore;
  }

  /** A slot for a whole unit, and its file. */
  public void markFile(int index, long slot) {
    files.mark(index, slot);
  }

  /** One of the layers' 64 KiB slots, and its file. */
  public void markGrainFile(int index, long slot) {
    grainFiles.mark(index, slot);
  }

  /** A file in which a logged write has changed checksums. */
  public void markChecksums(boolean isOfGrains, int index) {
    (isOfGrains ? grainChecksums : checksums).mark(index, 0);
  }

  boolean hasChecksums() {
    return !checksums.isEmpty() || !grainChecksums.isEmpty();
  }

  Written takeChecksums() {
    return checksums.take();
  }

  Written takeGrainChecksums() {
    return grainChecksums.take();
  }

  /** Counts bytes that were written; says nothing of which file they are in. */
  public void count(int written) {
    bytes.add(written);
    bytesOfStore.add(written);
  }

  public void forgetBytes() {
    bytesOfStore.add(-bytes.sumThenReset());
  }

  /** Bytes that the store's volumes have written since their marks were last taken. */
  long bytesOfStore() {
    return bytesOfStore.sum();
  }

  public void markMap() {
    isMapDirty.set(true);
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
  public boolean isDurable() {
    long ended = flushesEnded.get();
    return isClean() && flushesBegun.get() == ended;
  }

  private boolean isClean() {
    return !isMapDirty.get() && files.isEmpty() && grainFiles.isEmpty();
  }

  /** Returns the marked files of whole units, and clears their marks. */
  public Written takeFiles() {
    forgetBytes();
    return files.take();
  }

  public Written takeGrainFiles() {
    return grainFiles.take();
  }

  /** Returns whether the map is marked, and clears the mark. */
  public boolean takeMap() {
    return isMapDirty.getAndSet(false);
  }

  /** The files of one pool that were written, and the lowest and highest slot. Never changed. */
  public record Written(BitSet files, long firstSlot, long lastSlot) {
    static final Written NONE = new Written(new BitSet(0), Long.MAX_VALUE, -1);

    Written and(Written other) {
      BitSet both = new BitSet();
      both.or(files);
      both.or(other.files);
      return new Written(
          both, Math.min(firstSlot, other.firstSlot), Math.max(lastSlot, other.lastSlot));
    }
  }

  private static final class FileMarks {

    /** Replaced as a whole, so that a write between marked slots takes no lock. */
    private volatile Written marks = Written.NONE;

    void mark(int index, long slot) {
      Written now = marks;
      if (slot < now.firstSlot || slot > now.lastSlot || !now.files.get(index)) {
        add(index, slot);
      }
    }

    private synchronized void add(int index, long slot) {
      BitSet file = new BitSet();
      file.set(index);
      marks = marks.and(new Written(file, slot, slot));
    }

    boolean isEmpty() {
      return marks.files.isEmpty();
    }

    synchronized Written take() {
      Written taken = marks;
      marks = Written.NONE;
      return taken;
    }
  }
}
