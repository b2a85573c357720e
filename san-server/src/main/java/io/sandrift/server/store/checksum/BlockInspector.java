package io.sandrift.server.store.checksum;

import static io.sandrift.server.store.checksum.BlockChecksum.BLOCK_BYTES;
import static io.sandrift.server.store.checksum.ChecksummedFile.blockAt;

import io.sandrift.server.store.file.BadSectors;
import io.sandrift.server.store.file.Zeros;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether the blocks of one extent file are good, damaged or unverified, and records the
 * result. Safe for all threads.
 *
 * <p>Only a read from the disk, of just that block, makes a block count as damaged, or as good
 * again. The page cache may show good data that the disk has lost, and it fails all the neighbours
 * of a bad sector. If the cache still has a block that the disk has lost, the block is written
 * again from there.
 */
final class BlockInspector {

  private static final Logger LOG = LoggerFactory.getLogger(BlockInspector.class);

  /** A disk that fails altogether is not to fill the log. */
  private static final int MAX_LOGGED = 100;

  /** A block's stored checksum, and the CRC of the bytes that a read has given. */
  private record Reading(long sum, long crc) {
    boolean isIntact() {
      return BlockChecksum.lostSectors(sum, crc) == 0;
    }
  }

  private final DataFile data;
  private final ChecksumFile checksums;
  private final StaleChecksumMap marks;
  private final ChecksummedFileOpener disk;
  private final SpanLocks locks;
  private final DamagedBlocks damage = new DamagedBlocks();
  private final DamagedBlocks unverified;
  private final AtomicLong found = new AtomicLong();

  BlockInspector(
      DataFile data,
      ChecksumFile checksums,
      StaleChecksumMap marks,
      ChecksummedFileOpener disk,
      SpanLocks locks) {
    this.data = data;
    this.checksums = checksums;
    this.marks = marks;
    this.disk = disk;
    this.locks = locks;
    this.unverified = disk.newUnverifiedSet();
  }

  DamagedBlocks damage() {
    return damage;
  }

  DamagedBlocks unverified() {
    return unverified;
  }

  /** How many blocks, and pages of checksums, were found damaged in this run. */
  long foundBlocks() {
    return found.get() + checksums.damagedPages();
  }

  /**
   * Reads a block while nobody writes it, and notes what it finds.
   *
   * @param source whether a good block in the cache is enough
   * @return its checksum if it is damaged or stays unverified, else none
   * @throws IOException if it can't be read
   */
  long inspect(long position, ByteBuffer into, ReadSource source) throws IOException {
    synchronized (locks.of(position)) {
      Reading reading = read(position, into, source);
      if (reading.isIntact()
          || BlockChecksum.isDamaged(reading.sum())
          || !data.isUnsynced(position)) {
        return judge(position, into, reading);
      }
    }
    // The kernel may have failed to write the block. That is a failed sync, and no damage. It is
    // found out without the span's lock, which an event loop may want.
    data.sync();
    synchronized (locks.of(position)) {
      return judge(position, into, read(position, into, source));
    }
  }

  /** Reads a block from the cache if that is allowed and it is intact there, else from the disk. */
  private Reading read(long position, ByteBuffer into, ReadSource source) throws IOException {
    long sum = checksums.get(blockAt(position), 1)[0];
    boolean asksCache =
        source == ReadSource.CACHE
            && !BlockChecksum.isDamaged(sum)
            && !damage.isAnyIn(blockAt(position), 1);
    Reading cached = asksCache ? intactInCache(position, into, sum) : null;
    if (cached != null) {
      return cached;
    }
    data.read(into.clear(), position, ReadSource.DISK);
    Reading fromDisk = new Reading(sum, BlockChecksum.crc(into, 0));
    if (asksCache && fromDisk.isIntact()) {
      data.dropCached(position);
    }
    return fromDisk;
  }

  /** Null if the cache gives a block that has lost a sector, or none. */
  private @Nullable Reading intactInCache(long position, ByteBuffer into, long sum) {
    try {
      data.read(into.clear(), position, ReadSource.CACHE);
      Reading reading = new Reading(sum, BlockChecksum.crc(into, 0));
      return reading.isIntact() ? reading : null;
    } catch (IOException e) {
      return null;
    }
  }

  private long judge(long position, ByteBuffer into, Reading reading) throws IOException {
    return reading.isIntact() ? accept(position, reading) : mismatch(position, into, reading.sum());
  }

  /** Notes that a block has lost no sector. */
  private long accept(long position, Reading reading) throws IOException {
    int block = blockAt(position);
    long sum = reading.sum();
    long crc = reading.crc();
    if (sum == BlockChecksum.NONE && !BlockChecksum.passes(sum, crc)) {
      providePage(position);
      sum = BlockChecksum.LOST;
    }
    if (BlockChecksum.isUnverified(sum)
        && !BlockChecksum.matches(sum, crc)
        && !(BlockChecksum.isLost(sum) && isHole(position, crc))) {
      if (unverified.set(block, true)) {
        marks.askForUpkeep();
      }
      return sum;
    }
    if (BlockChecksum.isDamaged(sum)) {
      checksums.putDurably(block, BlockChecksum.of(crc, 0));
    } else if (sum == BlockChecksum.NONE || BlockChecksum.isUnverified(sum)) {
      providePage(position);
      checksums.put(block, BlockChecksum.of(crc, 0));
    }
    damage.set(block, false);
    unverified.set(block, false);
    return BlockChecksum.NONE;
  }

  private boolean isHole(long position, long crc) throws IOException {
    return BlockChecksum.verifies(BlockChecksum.OF_ZEROS, crc)
        && data.raw().isKnownHole(position, BLOCK_BYTES);
  }

  private long mismatch(long position, ByteBuffer into, long sum) throws IOException {
    if (disk.hasSyncFailed() && !BlockChecksum.isDamaged(sum)) {
      throw DataFile.outdated();
    }
    Reading rewritten = rewriteFromCache(position, into, sum);
    if (rewritten != null) {
      return accept(position, rewritten);
    }
    tryToStorePage(position); // or a restart could forget the damage
    checksums.put(blockAt(position), BlockChecksum.mismatched(sum));
    noteDamage(position, "doesn't match its checksum");
    return BlockChecksum.mismatched(sum);
  }

  /**
   * @param into gets the cache's block if that is good, even if the disk doesn't take it
   * @return null unless the disk has the good block now
   */
  private @Nullable Reading rewriteFromCache(long position, ByteBuffer into, long sum) {
    ByteBuffer cached = ByteBuffer.allocate(BLOCK_BYTES);
    Reading reading = intactInCache(position, cached, sum);
    if (reading == null) {
      return null;
    }
    into.clear().put(cached.clear());
    try {
      data.raw().writeDurably(cached.clear(), position);
      data.raw().readFromDisk(cached.clear(), position);
      if (!cached.clear().equals(into.slice(0, BLOCK_BYTES))) {
        return null;
      }
    } catch (IOException e) {
      LOG.debug("the block at byte {} of {} can't be written", position, data.path(), e);
      return null;
    }
    if (!damage.isAnyIn(blockAt(position), 1) && found.incrementAndGet() <= MAX_LOGGED) {
      LOG.warn(
          "the block at byte {} of {} was bad on the disk, and was written again from memory; check the disk",
          position,
          data.path());
    }
    return reading;
  }

  /**
   * As {@link #inspect}, but a bad sector is damage too: its block reads as zeros.
   *
   * @throws IOException if the whole disk fails
   */
  long rescue(long position, ByteBuffer into, ReadSource source) throws IOException {
    try {
      return inspect(position, into, source);
    } catch (IOException first) {
      synchronized (locks.of(position)) {
        long sum = checksums.get(blockAt(position), 1)[0];
        requireWorkingDisk(position, sum, first);
        if (BadSectors.beside(disk.layer(), data.path())
            .attempt(() -> data.raw().readFromDisk(into.clear(), position))) {
          return inspect(position, into, source);
        }
        Zeros.fill(into.clear());
        Reading rewritten = rewriteFromCache(position, into, sum);
        if (rewritten != null) {
          return accept(position, rewritten);
        }
        noteDamage(position, "can't be read (" + first.getMessage() + ")");
        return BlockChecksum.mismatched(BlockChecksum.isUnverified(sum) ? BlockChecksum.NONE : sum);
      }
    }
  }

  /** A disk works if it takes a durable write, and gives a block at some distance. */
  private void requireWorkingDisk(long position, long sum, IOException failure) throws IOException {
    if (disk.hasSyncFailed()) {
      throw failure;
    }
    checksums.putDurably(blockAt(position), sum);
    ByteBuffer scratch = ByteBuffer.allocate(BLOCK_BYTES);
    long size = data.raw().size();
    for (long distance = BLOCK_BYTES; distance < size; distance *= 2) {
      if ((position + distance < size && canRead(position + distance, scratch))
          || (position >= distance && canRead(position - distance, scratch))) {
        return;
      }
    }
    throw failure;
  }

  private boolean canRead(long position, ByteBuffer blocks) {
    try {
      data.raw().readFromDisk(blocks.clear(), position);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  void noteDamage(long position, String what) {
    unverified.set(blockAt(position), false);
    if (damage.set(blockAt(position), true)) {
      found.incrementAndGet();
      marks.askForUpkeep();
      if (damage.count() <= MAX_LOGGED) {
        LOG.warn("the block at byte {} of {} {}; check the disk", position, data.path(), what);
      }
    }
  }

  /** See {@link ChecksummedFile#scrub}. */
  boolean scrub(long position, ByteBuffer scratch) throws IOException {
    int first = blockAt(position);
    long changes = locks.of(position).changes();
    long[] expected = checksums.get(first, scratch.capacity() / BLOCK_BYTES);
    boolean hasDamage = damage.isAnyIn(first, expected.length);
    if (!hasDamage
        && BlockChecksum.fitAHole(expected)
        && data.raw().isHole(position, scratch.capacity())) {
      acceptHole(position, expected.length);
      return false;
    }
    storePageIfSpaceIsBack(position);
    long[] read = new long[expected.length];
    if (canRead(position, scratch) && !hasDamage) {
      Arrays.setAll(read, i -> BlockChecksum.crc(scratch, i * BLOCK_BYTES));
      expected = renewChecksums(position, expected, read, changes);
    } else {
      Arrays.fill(expected, BlockChecksum.NONE);
    }
    for (int i = 0; i < expected.length; i++) {
      boolean isKnown =
          BlockChecksum.isLost(expected[i])
              && unverified.isAnyIn(first + i, 1)
              && !BlockChecksum.verifies(BlockChecksum.OF_ZEROS, read[i]);
      if (!isKnown && !BlockChecksum.verifies(expected[i], read[i])) {
        scrubBlock(position + (long) i * BLOCK_BYTES, scratch.slice(i * BLOCK_BYTES, BLOCK_BYTES));
      }
    }
    return true;
  }

  private void storePageIfSpaceIsBack(long position) throws IOException {
    int page = ChecksummedFile.spanAt(position);
    if (!checksums.isStored(page) && checksums.hasPage(page)) {
      synchronized (locks.of(position)) {
        providePage(position);
      }
    }
  }

  private void scrubBlock(long position, ByteBuffer scratch) throws IOException {
    try {
      rescue(position, scratch, ReadSource.DISK);
    } catch (IOException e) {
      if (disk.hasSyncFailed()) {
        throw e;
      }
      noteDamage(position, "can't be read (" + e.getMessage() + ")");
    }
  }

  /**
   * Gives the present kind of checksum to good blocks that have an old checksum or an unverified
   * one, all in one write. Blocks with data and no checksum become unverified. Returns the
   * checksums that the blocks have afterwards.
   *
   * @param changes of the span's lock, from before the blocks were read
   */
  private long[] renewChecksums(long position, long[] expected, long[] crcs, long changes) {
    int first = blockAt(position);
    long[] renewed = expected.clone();
    for (int i = 0; i < expected.length; i++) {
      if (BlockChecksum.passes(expected[i], crcs[i])
          || (!BlockChecksum.isDamaged(expected[i])
              && BlockChecksum.matches(expected[i], crcs[i]))) {
        renewed[i] = BlockChecksum.of(crcs[i], 0);
      } else if (expected[i] == BlockChecksum.NONE) {
        renewed[i] = BlockChecksum.LOST;
      }
    }
    if (Arrays.equals(renewed, expected)) {
      return expected;
    }
    synchronized (locks.of(position)) {
      try {
        if (locks.of(position).changes() != changes
            || disk.hasSyncFailed()
            || !Arrays.equals(expected, checksums.get(first, expected.length))) {
          return expected;
        }
        providePage(position);
        checksums.put(first, renewed);
      } catch (IOException e) {
        LOG.debug("the blocks at byte {} of {} keep their checksums", position, data.path(), e);
        return expected;
      }
      noteUnverified(first, renewed);
      if (unverified.isAnyIn(first, renewed.length)) {
        marks.askForUpkeep();
      }
      return renewed;
    }
  }

  /**
   * Marks unverified blocks as good that were a hole a moment ago. A write since then has done so
   * for its own blocks.
   */
  private void acceptHole(long position, int count) throws IOException {
    int first = blockAt(position);
    if (unverified.isAnyIn(first, count)) {
      synchronized (locks.of(position)) {
        long[] now = checksums.get(first, count);
        Arrays.setAll(
            now, i -> BlockChecksum.isUnverifiedZeros(now[i]) ? BlockChecksum.OF_ZEROS : now[i]);
        checksums.put(first, now);
        noteChanged(first, now);
      }
    }
  }

  void noteUnverified(int first, long[] after) {
    for (int i = 0; i < after.length; i++) {
      unverified.set(first + i, BlockChecksum.isUnverified(after[i]));
    }
  }

  /** To be called when blocks have got these checksums. */
  void noteChanged(int first, long[] after) {
    if (unverified.isAnyIn(first, after.length)) {
      noteUnverified(first, after);
    }
    if (damage.isAnyIn(first, after.length)) {
      for (int i = 0; i < after.length; i++) {
        if (damage.set(first + i, BlockChecksum.isDamaged(after[i]))) {
          marks.askForUpkeep();
        }
      }
    }
  }

  /** On a full disk the page is only in memory, so that its blocks can still be used. */
  void providePage(long position) throws IOException {
    int page = ChecksummedFile.spanAt(position);
    if (!checksums.isStored(page) && disk.hasFreeSpace()) {
      tryToStorePage(position);
    }
    if (!checksums.hasPage(page)) {
      checksums.addUnstoredPage(page, firstChecksumIn(page));
    }
  }

  private void tryToStorePage(long position) {
    try {
      requirePage(position);
    } catch (IOException e) {
      LOG.debug("the checksums at byte {} of {} are stored later", position, data.path(), e);
    }
  }

  /** Stores the page, also out of the reserve. */
  void requirePage(long position) throws IOException {
    int page = ChecksummedFile.spanAt(position);
    if (!checksums.isStored(page)) {
      checksums.storePage(page, firstChecksumIn(page));
    }
  }

  private long firstChecksumIn(int page) throws IOException {
    return data.isSpanAHole(page) ? BlockChecksum.OF_ZEROS : BlockChecksum.NONE;
  }
}
