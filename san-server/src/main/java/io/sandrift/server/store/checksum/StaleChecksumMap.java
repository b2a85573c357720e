package io.sandrift.server.store.checksum;

import io.sandrift.server.store.file.BadSectors;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * A durable bitmap that marks the 16 MiB regions of one extent file in which a power cut may leave
 * data and checksums inconsistent. A region's mark is durable before the region is written. Safe
 * for all threads; only one at a time clears marks.
 *
 * <pre>
 *   CLEAR ──mark, a sync──▶ WRITTEN ──turn──▶ IDLE ──data and sums are synced──▶ CLEAR
 *                              ▲─────mark──────┘
 * </pre>
 *
 * <p>The file is a {@link ChecksummedSector} with two bitmaps: the marks, and the regions that have
 * damaged or unverified blocks, so that a start need not read all checksums. If the file is lost,
 * all bits count as set.
 */
public final class StaleChecksumMap implements Closeable {

  public static final int REGION_BYTES = 16 << 20;
  static final int REGIONS = (int) (FileLayer.FILE_BYTES / REGION_BYTES);

  private static final int BITMAP_BYTES = REGIONS / Byte.SIZE;

  /**
   * While new marks come within this time of each other, each one covers more neighbouring regions.
   */
  private static final long BURST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** The most regions (256 MiB) that one write marks. */
  private static final int WIDEST = 16;

  private static final int CLEAR = 0;
  private static final int IDLE = 1;
  private static final int WRITTEN = 2;

  /** The file's contents. */
  record Saved(BitSet marked, BitSet damaged) {
    static Saved read(ExtentFile file, BadSectors badSectors) throws IOException {
      ByteBuffer sector = badSectors.readOrEmpty(file, ChecksummedSector.empty()).clear();
      if (!ChecksummedSector.isIntact(sector)) {
        BitSet all = new BitSet();
        all.set(0, REGIONS);
        return new Saved(all, all);
      }
      return new Saved(
          BitSet.valueOf(sector.slice(0, BITMAP_BYTES)),
          BitSet.valueOf(sector.slice(BITMAP_BYTES, BITMAP_BYTES)));
    }
  }

  private final ExtentFile file;
  private final BadSectors badSectors;
  private final Runnable onUpkeep;
  private final AtomicIntegerArray states = new AtomicIntegerArray(REGIONS);

  // Guarded by this.
  private BitSet damaged = new BitSet();
  private int width = 1;
  private long lastMarkNanos = System.nanoTime() - BURST_NANOS;

  StaleChecksumMap(ExtentFile file, BadSectors badSectors, Runnable onUpkeep) {
    this.badSectors = badSectors;
    this.file = file;
    this.onUpkeep = onUpkeep;
  }

  /** Says that there are marks to clear or damage to save. */
  void askForUpkeep() {
    onUpkeep.run();
  }

  static int regionOf(long position) {
    return (int) (position / REGION_BYTES);
  }

  /** Loads the marks of the previous run. */
  public synchronized void load() throws IOException {
    Saved saved = Saved.read(file, badSectors);
    damaged = saved.damaged();
    saved.marked().stream().forEach(region -> states.set(region, IDLE));
    // A process that was killed may have left marks that are not durable yet.
    if (file.size() > 0 && !saved.marked().isEmpty()) {
      file.sync();
    }
  }

  boolean isMarked(int region) {
    return states.get(region) != CLEAR;
  }

  /** Waits for the disk unless the region is marked already. */
  public void mark(int region) throws IOException {
    while (states.get(region) != WRITTEN
        && states.compareAndExchange(region, IDLE, WRITTEN) == CLEAR) {
      markDurably(region);
    }
  }

  private synchronized void markDurably(int region) throws IOException {
    if (isMarked(region)) {
      return;
    }
    width = System.nanoTime() - lastMarkNanos < BURST_NANOS ? Math.min(WIDEST, 2 * width) : 1;
    int first = region / width * width;
    BitSet marked = marked();
    marked.set(first, first + width);
    save(marked, damaged);
    for (int each = first; each < first + width; each++) {
      states.compareAndSet(each, CLEAR, IDLE);
    }
    lastMarkNanos = System.nanoTime();
    askForUpkeep();
  }

  /** Writes the file of a map that was never saved, since all its regions would count as marked. */
  synchronized void saveIfNew() throws IOException {
    if (file.size() == 0) {
      save(marked(), damaged);
    }
  }

  BitSet marked() {
    return where(state -> state != CLEAR);
  }

  /** The marked regions in which no write has begun since the last turn. */
  BitSet idle() {
    return where(state -> state == IDLE);
  }

  void markAllIdle() {
    for (int region = 0; region < REGIONS; region++) {
      states.compareAndSet(region, WRITTEN, IDLE);
    }
  }

  /**
   * Clears the marks of regions that are still idle. Their data and checksums must have been synced
   * since they became idle.
   */
  public synchronized void clear(BitSet synced) throws IOException {
    synced.stream().forEach(region -> states.compareAndSet(region, IDLE, CLEAR));
    save(marked(), damaged);
  }

  public synchronized BitSet damaged() {
    return (BitSet) damaged.clone();
  }

  /** Notes durably which regions have damaged or unverified blocks now. */
  synchronized void noteDamaged(Supplier<BitSet> now) throws IOException {
    BitSet regions = now.get();
    if (!regions.equals(damaged)) {
      save(marked(), regions);
      damaged = regions;
    }
  }

  @Override
  public void close() throws IOException {
    file.close();
  }

  private BitSet where(IntPredicate isWanted) {
    BitSet regions = new BitSet(REGIONS);
    for (int region = 0; region < REGIONS; region++) {
      regions.set(region, isWanted.test(states.get(region)));
    }
    return regions;
  }

  private void save(BitSet marked, BitSet withDamage) throws IOException {
    ChecksummedSector.write(
        file,
        ChecksummedSector.empty()
            .put(0, marked.toByteArray())
            .put(BITMAP_BYTES, withDamage.toByteArray()));
  }
}
