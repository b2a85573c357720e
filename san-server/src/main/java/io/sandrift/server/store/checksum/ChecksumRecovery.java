package io.sandrift.server.store.checksum;

import java.io.IOException;
import java.util.BitSet;

/**
 * Keeps one extent file's block checksums valid across power cuts, which can leave data and
 * checksums inconsistent in the regions that were being written. The {@link StaleChecksumMap} marks
 * those regions. After a power cut, this class declares their blocks unverified, which means that a
 * mismatch need not be corruption. In normal operation it syncs the checksums, and clears the marks
 * of idle regions.
 *
 * <p>After startup, the {@link Scrubber} fetches the unverified regions from it, and the {@link
 * ChecksumMarkClearer} calls its other methods.
 */
public final class ChecksumRecovery {

  private static final int PAGES_PER_REGION =
      StaleChecksumMap.REGION_BYTES / ChecksummedFile.SPAN_BYTES;

  /** Makes the extent file durable. */
  public interface DataSync {
    void run() throws IOException;
  }

  private final ChecksumFile checksums;
  private final StaleChecksumMap marks;
  private final DamagedBlocks damage;
  private final DamagedBlocks unverified;
  private final Runnable awaitWrites;
  private final BitSet unchecked = new BitSet();
  private boolean lacksChecksums;
  private volatile boolean hasSyncFailed;

  /**
   * @param awaitWrites returns when the writes in progress have ended
   */
  ChecksumRecovery(
      ChecksumFile checksums,
      StaleChecksumMap marks,
      DamagedBlocks damage,
      DamagedBlocks unverified,
      Runnable awaitWrites) {
    this.unverified = unverified;
    this.checksums = checksums;
    this.marks = marks;
    this.damage = damage;
    this.awaitWrites = awaitWrites;
  }

  /**
   * Before the first read or write. Reads no data, and only the checksums of regions that have
   * flaws, or were marked at a power cut.
   *
   * @param length of the extent file; what lies behind it was never flushed, and is zeros
   */
  public synchronized void recover(boolean hasLostPower, boolean hasChecksums, long length)
      throws IOException {
    marks.load();
    lacksChecksums = !hasChecksums;
    if (!hasChecksums) {
      return;
    }
    BitSet cut = hasLostPower ? marks.marked() : new BitSet();
    BitSet regions = marks.damaged();
    regions.or(cut);
    for (int region = regions.nextSetBit(0); region >= 0; region = regions.nextSetBit(region + 1)) {
      checksums.prefetch(region * PAGES_PER_REGION, PAGES_PER_REGION);
      BitSet unverifiedInRegion = new BitSet();
      for (int page = 0; page < PAGES_PER_REGION; page++) {
        findFlaws(region * PAGES_PER_REGION + page, cut.get(region), length, unverifiedInRegion);
      }
      unverified.addRegion(region, unverifiedInRegion);
    }
    unchecked.or(cut);
    unchecked.or(unverified.regions());
    if (!cut.isEmpty()) {
      saveDamage();
    } else if (!regions.isEmpty()) {
      // The disk may have a withheld checksum that the last run has replaced only in the cache.
      syncChecksums();
    }
  }

  private void findFlaws(int page, boolean wasCut, long length, BitSet unverifiedInRegion)
      throws IOException {
    if (!checksums.hasPage(page)) {
      return;
    }
    int first = page * ChecksumFile.BLOCKS_PER_PAGE;
    long[] found = checksums.getPage(page);
    for (int i = 0; i < found.length; i++) {
      if (BlockChecksum.isDamaged(found[i])) {
        damage.set(first + i, true);
      } else if (wasCut) {
        found[i] =
            (long) (first + i) * BlockChecksum.BLOCK_BYTES < length
                ? BlockChecksum.unverified(found[i])
                : BlockChecksum.NONE;
      }
    }
    if (wasCut) {
      found = replace(page, found);
    }
    for (int i = 0; i < found.length; i++) {
      if (BlockChecksum.isUnverified(found[i])) {
        unverifiedInRegion.set(page % PAGES_PER_REGION * found.length + i);
      }
    }
  }

  /** Returns what the page has then. A full disk that can't write in place drops the checksums. */
  private long[] replace(int page, long[] found) throws IOException {
    try {
      checksums.put(page * ChecksumFile.BLOCKS_PER_PAGE, found);
      return found;
    } catch (IOException e) {
      if (BlockChecksum.isAnyDamaged(found)) {
        throw e;
      }
      checksums.dropPages(page, 1);
      return new long[found.length];
    }
  }

  /** The regions with damaged or unverified blocks, or with blocks that were withheld. */
  BitSet flawedRegions() {
    BitSet regions = damage.regions();
    regions.or(unverified.regions());
    regions.or(checksums.withheld().regions());
    return regions;
  }

  /** Whether {@link #takeUnchecked} has regions left. */
  public synchronized boolean hasUnchecked() {
    return !unchecked.isEmpty();
  }

  /** Whether this start has found the whole file without checksums. */
  public boolean lacksChecksums() {
    return lacksChecksums;
  }

  /** The next region whose checksums a power cut has left unverified, or -1. Each is named once. */
  public synchronized int takeUnchecked() {
    int region = unchecked.nextSetBit(0);
    if (region >= 0) {
      unchecked.clear(region);
    }
    return region;
  }

  public boolean hasMarks() {
    return !marks.marked().isEmpty();
  }

  /** Clears the marks of the regions that weren't written since the last call. */
  public void clearIdleMarks(DataSync data) throws IOException {
    BitSet idle = marks.idle();
    if (!idle.isEmpty()) {
      awaitWrites.run();
      data.run();
      syncChecksums();
      marks.clear(idle);
      marks.noteDamaged(this::flawedRegions);
    }
    marks.markAllIdle();
  }

  /**
   * Makes the records of damage durable, so that damaged data don't pass as good after a power cut.
   */
  public void saveDamage() throws IOException {
    syncChecksums();
    marks.noteDamaged(this::flawedRegions);
  }

  /** At the end, when all data are durable and nobody writes. */
  public void finish() throws IOException {
    saveDamage();
    marks.markAllIdle();
    clearIdleMarks(() -> {});
  }

  /** After a failed sync the disk may return old checksums, as after a power cut. */
  public boolean hasSyncFailed() {
    return hasSyncFailed;
  }

  /** Syncs the checksums of logged writes. */
  public void syncUnmarkedChecksums() throws IOException {
    marks.saveIfNew();
    syncChangedChecksums();
  }

  /** Waits for a sync that is in progress. */
  public synchronized boolean hasUnsyncedChecksums() {
    return checksums.isChanged() || hasSyncFailed;
  }

  /** Syncs the checksums, unless none has changed since the last time. */
  public synchronized void syncChangedChecksums() throws IOException {
    if (hasUnsyncedChecksums()) {
      syncChecksums();
    }
  }

  /** The kernel reports a failure only once. The marks are then kept for the next start. */
  private synchronized void syncChecksums() throws IOException {
    if (hasSyncFailed) {
      throw new IOException("an earlier sync of checksums has failed");
    }
    try {
      checksums.sync();
    } catch (IOException e) {
      hasSyncFailed = true;
      throw e;
    }
  }
}
