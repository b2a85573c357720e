package io.sandrift.server.store.checksum;

import static io.sandrift.server.store.checksum.BlockChecksum.BLOCK_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.sandrift.server.store.file.AioQueue;
import io.sandrift.server.store.file.BadSectors;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import io.sandrift.server.store.file.Zeros;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * An extent file with a checksum for each 4 KiB block: a read returns what was written, or fails.
 * Safe for all threads.
 *
 * <p>A write marks its region in the {@link StaleChecksumMap}, removes its blocks' checksums,
 * changes the data, and stores the new checksums. So a crash of the process leaves no wrong
 * checksum, and a power cut leaves wrong ones only in marked regions. A damaged block keeps its
 * checksum until the new data are durable; otherwise a crash could make its old bytes look good.
 *
 * <p>After a power cut, the blocks of marked regions are <em>unverified</em>. A block that matches
 * its checksum is good. One that doesn't was either written just before the power cut, or is
 * corrupt. It stays unverified until the caller {@linkplain #acceptUnverified accepts} it,
 * {@linkplain #markDamaged marks it as damaged}, or {@linkplain #replaceUnverified replaces} it. A
 * block whose checksum is missing or corrupt is unverified too, once it has been read.
 *
 * <p>After a failed sync, Linux may drop the pages that it couldn't write, and then reads their
 * older bytes, which match their older checksums. So from then on, spans with unsynced changes
 * can't be read, and no block is declared damaged.
 *
 * <p>A write holds the lock of its <em>span</em>, the blocks whose checksums share a page. A read
 * takes that lock only to have the {@link BlockInspector} recheck a block that didn't match.
 */
public final class ChecksummedFile implements ExtentFile {

  public static final int SPAN_BYTES = ChecksumFile.BLOCKS_PER_PAGE * BLOCK_BYTES;

  /** Told by the thread whose sync has failed, before any other sync of the file ends. */
  public interface FailedRanges {
    /**
     * @param spans a bit for each {@link #SPAN_BYTES} of the file
     */
    void failed(BitSet spans);
  }

  private final Path path;
  private final ExtentFile data;
  private final DataFile dataFile;
  private final ChecksumFile checksums;
  private final StaleChecksumMap marks;
  private final ChecksummedFileOpener disk;
  private final SpanLocks locks = new SpanLocks();
  private final BlockInspector inspector;
  private final ChecksumRecovery upkeep;
  private final DamagedBlocks damage;
  private final DamagedBlocks unverified;

  ChecksummedFile(
      Path path,
      ExtentFile data,
      ChecksumFile checksums,
      StaleChecksumMap marks,
      ChecksummedFileOpener disk,
      FailedRanges failedRanges) {
    this.path = path;
    this.data = data;
    this.dataFile = new DataFile(path, data, disk, failedRanges);
    this.checksums = checksums;
    this.marks = marks;
    this.disk = disk;
    this.inspector = new BlockInspector(dataFile, checksums, marks, disk, locks);
    this.damage = inspector.damage();
    this.unverified = inspector.unverified();
    this.upkeep = new ChecksumRecovery(checksums, marks, damage, unverified, locks::awaitHolders);
  }

  public ChecksumRecovery upkeep() {
    return upkeep;
  }

  public DamagedBlocks damage() {
    return damage;
  }

  /**
   * The unverified blocks. Those that match their checksums are removed from this set when they are
   * first read.
   */
  public DamagedBlocks unverified() {
    return unverified;
  }

  /** How many blocks were found damaged in this run. */
  public long foundBlocks() {
    return inspector.foundBlocks();
  }

  // ---- Reading.

  /**
   * @throws ChecksumException if a sector of it is lost, or a block is unverified
   */
  @Override
  public void read(ByteBuffer destination, long position) throws IOException {
    int length = destination.remaining();
    int skipped = (int) (position % BLOCK_BYTES);
    if (skipped != 0 || length % BLOCK_BYTES != 0) {
      readAround(
          destination,
          skipped,
          blocks -> {
            readChecking(blocks, position - skipped, skipped, skipped + length);
            return true;
          });
      return;
    }
    long[] flaws = salvage(destination, position);
    if (flaws != null) {
      throw new ChecksumException(path, position, !BlockChecksum.isAnyDamaged(flaws));
    }
  }

  /**
   * Also leaves a block that doesn't match its checksum to {@link #read}, which may wait for locks.
   */
  @Override
  public boolean readCached(ByteBuffer destination, long position) throws IOException {
    int wanted = destination.remaining();
    int skipped = (int) (position % BLOCK_BYTES);
    if (skipped == 0 && wanted % BLOCK_BYTES == 0) {
      int start = destination.position();
      return data.readCached(destination, position)
          && !dataFile.mayBeOutdated(position, wanted)
          && firstMismatch(destination, start, position, 0, wanted, false) == wanted;
    }
    return readAround(destination, skipped, blocks -> readCached(blocks, position - skipped));
  }

  /**
   * Begins a read of whole blocks past the page cache, while nobody changes them.
   *
   * @param then borrows the blocks; gets null if {@link #read} has to look at them
   * @return false if this file can't be read so, or the checksums aren't cached: an event loop ends
   *     the read, and must not wait for them
   */
  public boolean readDirectly(
      AioQueue queue, long position, int length, Consumer<@Nullable ByteBuffer> then)
      throws IOException {
    int descriptor = data.directDescriptor();
    long[] expected =
        descriptor >= 0 && length == lengthInSpan(position, length)
            ? checksums.get(blockAt(position), length / BLOCK_BYTES, false)
            : null;
    return expected != null
        && queue.addRead(
            descriptor,
            position,
            length,
            blocks -> then.accept(blocks != null && areSound(blocks, expected) ? blocks : null));
  }

  /** After a failed sync, even blocks that match their checksums may be outdated. */
  private boolean areSound(ByteBuffer blocks, long[] expected) {
    return !disk.hasSyncFailed() && matching(blocks, 0, expected) == expected.length;
  }

  /** How many blocks from an index on match their checksums, up to the first that doesn't. */
  private static int matching(ByteBuffer blocks, int index, long[] expected) {
    for (int i = 0; i < expected.length; i++) {
      if (!BlockChecksum.passes(expected[i], BlockChecksum.crc(blocks, index + i * BLOCK_BYTES))) {
        return i;
      }
    }
    return expected.length;
  }

  /**
   * The cache fails all the neighbours of a bad sector, so the disk is asked for just this range
   * then. Near known damage the disk is asked first, since a drive takes seconds to fail a read.
   */
  private void readWithFallback(ByteBuffer destination, long position) throws IOException {
    int start = destination.position();
    boolean isNearDamage =
        damage.isAnyIn(blockAt(position - position % SPAN_BYTES), ChecksumFile.BLOCKS_PER_PAGE);
    try {
      dataFile.read(destination, position, isNearDamage ? ReadSource.DISK : ReadSource.CACHE);
    } catch (IOException e) {
      dataFile.read(
          destination.position(start), position, isNearDamage ? ReadSource.CACHE : ReadSource.DISK);
    }
  }

  private interface BlockReader {
    boolean read(ByteBuffer blocks) throws IOException;
  }

  /**
   * Fills the destination out of the whole blocks that it lies in, if the reader gets those.
   *
   * @param skipped how many bytes of the first block come before it
   */
  private static boolean readAround(ByteBuffer destination, int skipped, BlockReader reader)
      throws IOException {
    int length = blocksIn(0, skipped + destination.remaining()) * BLOCK_BYTES;
    ByteBuf scratch = PooledByteBufAllocator.DEFAULT.directBuffer(length, length);
    try {
      ByteBuffer blocks = scratch.nioBuffer(0, length);
      boolean isRead = reader.read(blocks);
      if (isRead) {
        destination.put(blocks.slice(skipped, destination.remaining()));
      }
      return isRead;
    } finally {
      scratch.release();
    }
  }

  /**
   * Finds the first block from {@code from} on that doesn't match its checksum; {@code length} if
   * all do.
   *
   * @param start the buffer's index of the bytes at {@code position}, from which the others count
   * @param mayWait if not, a checksum that isn't cached doesn't match
   */
  private int firstMismatch(
      ByteBuffer blocks, int start, long position, int from, int length, boolean mayWait)
      throws IOException {
    for (int done = from; done < length; ) {
      int count = lengthInSpan(position + done, length - done) / BLOCK_BYTES;
      long[] expected = checksums.get(blockAt(position + done), count, mayWait);
      int good = expected == null ? 0 : matching(blocks, start + done, expected);
      done += good * BLOCK_BYTES;
      if (good < count) {
        return done;
      }
    }
    return length;
  }

  /** Reads whole blocks, and throws if a sector between two offsets in them is lost. */
  private void readChecking(ByteBuffer blocks, long position, int from, int to) throws IOException {
    long[] damaged = salvage(blocks, position);
    for (int i = 0; damaged != null && i < damaged.length; i++) {
      int at = i * BLOCK_BYTES;
      int unread =
          BlockChecksum.sectorsWithin(0, Math.max(0, from - at))
              | BlockChecksum.sectorsWithin(Math.min(BLOCK_BYTES, to - at), BLOCK_BYTES);
      if ((BlockChecksum.lostSectors(damaged[i], BlockChecksum.crc(blocks, at)) & ~unread) != 0) {
        throw new ChecksumException(path, position + at, false);
      }
    }
    if (damaged != null && Arrays.stream(damaged).anyMatch(BlockChecksum::isUnverified)) {
      throw new ChecksumException(path, position, true);
    }
  }

  /**
   * Reads whole blocks, damaged or not.
   *
   * @return the checksum of each damaged or unverified block, and none for the others; null if all
   *     are good
   */
  public long @Nullable [] salvage(ByteBuffer destination, long position) throws IOException {
    return salvage(destination, position, ReadSource.CACHE);
  }

  private long @Nullable [] salvage(ByteBuffer destination, long position, ReadSource source)
      throws IOException {
    int start = destination.position();
    int length = destination.remaining();
    if (source == ReadSource.DISK) {
      dataFile.read(destination, position, source);
    } else {
      readWithFallback(destination, position);
    }
    long[] damaged = null;
    for (int at = firstMismatch(destination, start, position, 0, length, true);
        at < length;
        at = firstMismatch(destination, start, position, at + BLOCK_BYTES, length, true)) {
      damaged = damaged == null ? new long[length / BLOCK_BYTES] : damaged;
      damaged[at / BLOCK_BYTES] =
          inspector.inspect(position + at, destination.slice(start + at, BLOCK_BYTES), source);
    }
    return damaged != null && BlockChecksum.isAnyFlawed(damaged) ? damaged : null;
  }

  /**
   * As {@link #salvage}, but a bad sector is damage too: its block reads as zeros, with the
   * checksum of what it held. That lets a copy continue.
   *
   * @throws IOException if the whole disk fails, which may be temporary, and is no reason to
   *     declare data lost
   */
  public long @Nullable [] rescue(ByteBuffer destination, long position, ReadSource source)
      throws IOException {
    int start = destination.position();
    int length = destination.remaining();
    try {
      return salvage(destination, position, source);
    } catch (IOException e) {
      long[] damaged = new long[length / BLOCK_BYTES];
      for (int at = 0; at < length; at += BLOCK_BYTES) {
        damaged[at / BLOCK_BYTES] =
            inspector.rescue(position + at, destination.slice(start + at, BLOCK_BYTES), source);
      }
      destination.position(start + length);
      return BlockChecksum.isAnyFlawed(damaged) ? damaged : null;
    }
  }

  private long rescueBlock(long position, ByteBuffer into) throws IOException {
    return inspector.rescue(position, into, ReadSource.CACHE);
  }

  /** The stored {@link BlockChecksum}s of whole blocks of one span; none after a failed sync. */
  public long[] storedChecksums(long position, int count) throws IOException {
    return disk.hasSyncFailed() ? new long[count] : checksums.get(blockAt(position), count);
  }

  /**
   * The {@link BlockChecksum} of a block. Reads the block only if its checksum is missing or
   * unverified.
   */
  public long checksum(long position) throws IOException {
    long sum = checksums.get(blockAt(position), 1)[0];
    if (sum != BlockChecksum.NONE && !BlockChecksum.isUnverified(sum) && !disk.hasSyncFailed()) {
      return sum;
    }
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    long damaged = rescueBlock(position, block);
    return damaged != BlockChecksum.NONE
        ? damaged
        : BlockChecksum.of(BlockChecksum.crc(block, 0), 0);
  }

  /**
   * Checks whole blocks of one span on the disk, as many as the buffer holds, and gives checksums
   * to those that have none, or an old one.
   *
   * @return false if there was nothing to read
   */
  public boolean scrub(long position, ByteBuffer scratch) throws IOException {
    return inspector.scrub(position, scratch);
  }

  /** Gives a block the unverified checksum that it has at its source. */
  public void markUnverified(long position, long sum) throws IOException {
    synchronized (locks.of(position)) {
      unverified.set(blockAt(position), true);
      checksums.put(blockAt(position), sum);
    }
    marks.noteDamaged(upkeep::flawedRegions);
    marks.askForUpkeep();
  }

  // ---- Unverified blocks. Each call leaves a block alone that isn't unverified, or matches its
  // checksum.

  /**
   * Accepts an unverified block as good, on the assumption that it was written just before the
   * power cut.
   */
  public void acceptUnverified(long position) throws IOException {
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    synchronized (locks.of(position)) {
      if (BlockChecksum.isUnverified(rescueBlock(position, block))) {
        markVerified(position, block);
      }
    }
  }

  /**
   * Marks an unverified block as damaged, for a caller that knows that it wasn't written. A block
   * whose checksum is lost stays unverified.
   */
  public void markDamaged(long position) throws IOException {
    synchronized (locks.of(position)) {
      long sum = rescueBlock(position, ByteBuffer.allocate(BLOCK_BYTES));
      if (BlockChecksum.isStale(sum)) {
        checksums.put(blockAt(position), BlockChecksum.mismatched(sum));
        inspector.noteDamage(position, "doesn't match its checksum");
      }
    }
  }

  /** Gives a block other bytes, durably: hosts are about to read them. */
  public void replaceUnverified(long position, ByteBuffer good) throws IOException {
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    synchronized (locks.of(position)) {
      if (BlockChecksum.isUnverified(rescueBlock(position, block))) {
        if (!block.clear().equals(good)) {
          locks.of(position).noteChange();
          data.writeDurably(good.duplicate(), position);
        }
        markVerified(position, good.slice());
      }
    }
  }

  private void markVerified(long position, ByteBuffer block) throws IOException {
    checksums.put(blockAt(position), BlockChecksum.of(BlockChecksum.crc(block.clear(), 0), 0));
    unverified.set(blockAt(position), false);
  }

  // ---- Writing.

  /** Whether a write within one region would need no sync, as far as is known. */
  public boolean isPrepared(long position, int length) {
    return marks.isMarked(StaleChecksumMap.regionOf(position))
        && !damage.isAnyIn(blockAt(position), blocksIn(position, length))
        && !checksums.withheld().isAnyIn(blockAt(position), blocksIn(position, length));
  }

  /**
   * Has the disk fetch the page of a block's checksum, which a write needs even if it knows the
   * checksum. A write since the last sync has left that page in the cache.
   */
  public void prefetchChecksum(long position) {
    if (!dataFile.isChanged(position)) {
      checksums.prefetch(spanAt(position), 1);
    }
  }

  /** Has the next write to a span get checksums, even on a full disk. */
  public void requireChecksums(long position) throws IOException {
    synchronized (locks.of(position)) {
      inspector.requirePage(position);
    }
  }

  /** Marks a region. Each change does so itself, but with locks held. */
  public void prepare(long position) throws IOException {
    marks.mark(StaleChecksumMap.regionOf(position));
  }

  /**
   * The part of a damaged block that the write doesn't cover stays lost, and an unverified block
   * stays unverified unless it is written whole.
   */
  @Override
  public void write(ByteBuffer source, long position) throws IOException {
    write(source, position, false);
  }

  /**
   * @param isLogged whether a replay after a power cut writes these whole blocks again, so that
   *     their region needs no mark
   */
  public void write(ByteBuffer source, long position, boolean isLogged) throws IOException {
    int limit = source.limit();
    try {
      for (long at = position; source.position() < limit; ) {
        int length = lengthInSpan(at, limit - source.position());
        source.limit(source.position() + length);
        synchronized (locks.of(at)) {
          if (!isLogged) {
            prepare(at);
          }
          locks.of(at).noteChange();
          BadSectors badSectors = disk.badSectors();
          if (badSectors == null) {
            replace(source, at, checksumsAfter(source, at));
          } else {
            replaceSingly(source, at, badSectors);
          }
        }
        at += length;
      }
    } finally {
      source.limit(limit);
    }
  }

  /**
   * Writes whole blocks of one span as {@link #salvage} gave them: what was lost or unverified
   * there is so here.
   */
  public void writeSalvaged(ByteBuffer source, long position, long[] damaged) throws IOException {
    long[] after = checksumsAfter(source, position);
    Arrays.setAll(after, i -> BlockChecksum.isFlawed(damaged[i]) ? damaged[i] : after[i]);
    synchronized (locks.of(position)) {
      prepare(position);
      locks.of(position).noteChange();
      replace(source, position, after);
      inspector.noteUnverified(blockAt(position), after);
    }
    if (unverified.isAnyIn(blockAt(position), after.length)) {
      marks.noteDamaged(upkeep::flawedRegions);
    }
  }

  private long[] checksumsAfter(ByteBuffer source, long position) throws IOException {
    long[] after = new long[blocksIn(position, source.remaining())];
    int done = 0;
    for (int i = 0; i < after.length; i++) {
      int length =
          Math.min(
              source.remaining() - done, BLOCK_BYTES - (int) ((position + done) % BLOCK_BYTES));
      int index = source.position() + done;
      after[i] =
          length == BLOCK_BYTES
              ? BlockChecksum.of(BlockChecksum.crc(source, index), 0)
              : checksumAfterPart(source.slice(index, length), position + done);
      done += length;
    }
    return after;
  }

  private long checksumAfterPart(ByteBuffer part, long position) throws IOException {
    int from = (int) (position % BLOCK_BYTES);
    ByteBuf scratch = PooledByteBufAllocator.DEFAULT.directBuffer(BLOCK_BYTES, BLOCK_BYTES);
    try {
      ByteBuffer block = scratch.nioBuffer(0, BLOCK_BYTES);
      return patch(block, inspector.inspect(position - from, block, ReadSource.CACHE), from, part);
    } finally {
      scratch.release();
    }
  }

  /**
   * Puts new bytes into a block in memory, and returns its new checksum.
   *
   * @param damaged what the reading of that block has returned
   */
  private static long patch(ByteBuffer block, long damaged, int from, ByteBuffer part) {
    int lost =
        damaged == BlockChecksum.NONE
            ? 0
            : BlockChecksum.lostSectors(damaged, BlockChecksum.crc(block.clear(), 0))
                & ~BlockChecksum.sectorsWithin(from, from + part.remaining());
    block.clear().put(from, part, part.position(), part.remaining());
    return BlockChecksum.isUnverified(damaged)
        ? BlockChecksum.LOST // its checksum must no longer show that it is unchanged
        : BlockChecksum.of(BlockChecksum.crc(block, 0), lost);
  }

  /** Writes each run of sound blocks, and each run of damaged ones, in its own way. */
  private void replace(ByteBuffer source, long position, long[] after) throws IOException {
    inspector.providePage(position);
    int first = blockAt(position);
    long[] before = checksums.get(first, after.length);
    if (!BlockChecksum.isAnyDamaged(before) && !BlockChecksum.isAnyDamaged(after)) {
      replaceSound(source, position, before, after);
      return;
    }
    IntPredicate isDamaged =
        i -> BlockChecksum.isDamaged(before[i]) || BlockChecksum.isDamaged(after[i]);
    int limit = source.limit();
    long at = position;
    try {
      for (int from = 0, to = 1; to <= after.length; to++) {
        if (to < after.length && isDamaged.test(to) == isDamaged.test(from)) {
          continue;
        }
        long end = (long) (first + to) * BLOCK_BYTES;
        source.limit((int) Math.min(limit, source.position() + end - at));
        long[] runBefore = Arrays.copyOfRange(before, from, to);
        long[] runAfter = Arrays.copyOfRange(after, from, to);
        if (isDamaged.test(from)) {
          replaceDamaged(source, at, runBefore, runAfter);
        } else {
          replaceSound(source, at, runBefore, runAfter);
        }
        from = to;
        at = end;
      }
    } finally {
      source.limit(limit);
    }
  }

  private void replaceSound(ByteBuffer source, long position, long[] before, long[] after)
      throws IOException {
    int first = blockAt(position);
    int start = source.position();
    checksums.remove(first, after.length);
    try {
      data.write(source, position);
    } catch (IOException e) {
      // Each block is new or as it was, except one in which the write has stopped.
      int written = source.position() - start;
      int complete = blockAt(position + written) - first;
      System.arraycopy(after, 0, before, 0, complete);
      Arrays.fill(before, complete, blocksIn(position, written), BlockChecksum.NONE);
      checksums.put(first, before);
      inspector.noteChanged(first, Arrays.copyOf(after, complete));
      throw e;
    } finally {
      dataFile.noteUnsynced(position);
    }
    checksums.put(first, after);
    inspector.noteChanged(first, after);
  }

  /** A block that the disk doesn't take counts as damaged, so that its old bytes aren't served. */
  private void replaceSingly(ByteBuffer source, long position, BadSectors badSectors)
      throws IOException {
    inspector.providePage(position);
    long[] after = new long[blocksIn(position, source.remaining())];
    int first = blockAt(position);
    for (int i = 0; i < after.length; i++) {
      long at = (long) (first + i) * BLOCK_BYTES;
      int from = (int) Math.max(0, position - at);
      int length = Math.min(BLOCK_BYTES - from, source.remaining());
      ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
      long damaged =
          length < BLOCK_BYTES ? readForReplay(at, block, badSectors) : BlockChecksum.NONE;
      after[i] = patch(block, damaged, from, source.slice(source.position(), length));
      if (checksums.withheld().isAnyIn(first + i, 1)) {
        checksums.remove(first + i, 1);
      }
      if (BlockChecksum.isDamaged(after[i])) {
        marks.noteDamaged(upkeep::flawedRegions);
        // First, or a crash could make its zeros look sound.
        checksums.putDurably(first + i, after[i]);
      }
      source.position(source.position() + length);
      if (badSectors.attempt(() -> data.writeDurably(block.clear(), at))) {
        checksums.put(first + i, after[i]);
      } else {
        after[i] = BlockChecksum.mismatched(after[i]);
        inspector.noteDamage(at, "can't be written");
        marks.noteDamaged(upkeep::flawedRegions);
        checksums.putDurably(first + i, after[i]);
      }
    }
    inspector.noteChanged(first, after);
  }

  /** A replay can't refuse its write, so the rest of a block that stays unreadable is lost. */
  private long readForReplay(long position, ByteBuffer block, BadSectors badSectors)
      throws IOException {
    AtomicLong damaged = new AtomicLong();
    return badSectors.attemptUntilTimeout(
            () -> damaged.set(inspector.inspect(position, block, ReadSource.CACHE)))
        ? damaged.get()
        : rescueBlock(position, block);
  }

  private void replaceDamaged(ByteBuffer source, long position, long[] before, long[] after)
      throws IOException {
    int first = blockAt(position);
    long[] meanwhile = new long[after.length];
    for (int i = 0; i < after.length; i++) {
      meanwhile[i] = BlockChecksum.isDamaged(before[i]) ? before[i] : after[i];
      damage.set(first + i, true);
    }
    marks.askForUpkeep();
    marks.noteDamaged(upkeep::flawedRegions);
    checksums.putDurably(first, meanwhile);
    data.writeDurably(source, position);
    checksums.putDurably(first, after);
    inspector.noteChanged(first, after);
  }

  // ---- Zeroing.

  /** Whether the file system makes holes. Asked behind the last slot, where it changes nothing. */
  public boolean canPunch() throws IOException {
    return data.punch(FileLayer.FILE_BYTES, BLOCK_BYTES);
  }

  /** Gives back what the file system has set aside from a position on, where nobody writes. */
  public void releaseFrom(long position) throws IOException {
    data.punch(position, FileLayer.FILE_BYTES - position);
  }

  /** If this returns false, a part may have been zeroed. */
  @Override
  public boolean punch(long position, long length) throws IOException {
    long end = position + length;
    long from = Math.min(end, position + Math.floorMod(-position, BLOCK_BYTES));
    long to = Math.max(from, end - end % BLOCK_BYTES);
    overwrite(position, (int) (from - position));
    overwrite(to, (int) (end - to));
    if (isKnownHole(from, to - from)) {
      return true;
    }
    for (long at = from; at < to; at += lengthInSpan(at, to - at)) {
      try {
        if (!punchInSpan(at, lengthInSpan(at, to - at))) {
          return false;
        }
      } catch (IOException e) {
        // A file system may write the dirty pages first, and their blocks have no checksums now.
        dataFile.checkForFailedWriteback(at, e);
        throw e;
      }
    }
    return true;
  }

  /**
   * Whether whole blocks are a hole already, as most free slots are after a start. It may wait as
   * long as a sync.
   */
  public boolean isPunched(long position, long length) throws IOException {
    return fitAHole(position, position + length) && data.isHole(position, length);
  }

  /** Whether both the checksums and the file system say that whole blocks are a hole. */
  @Override
  public boolean isKnownHole(long position, long length) throws IOException {
    return fitAHole(position, position + length)
        && data.isKnownHole(position, length)
        && !dataFile.mayBeOutdated(position, length);
  }

  private boolean fitAHole(long from, long to) throws IOException {
    for (long at = from; at < to; at += lengthInSpan(at, to - at)) {
      if (checksums.hasPage(spanAt(at))
          && !BlockChecksum.fitAHole(
              checksums.get(blockAt(at), lengthInSpan(at, to - at) / BLOCK_BYTES))) {
        return false;
      }
    }
    return true;
  }

  private boolean punchInSpan(long position, int length) throws IOException {
    int first = blockAt(position);
    int page = spanAt(position);
    prepare(position);
    synchronized (locks.of(position)) {
      zeroDamaged(position, length);
      forget(position, length);
      if (!data.punch(position, length)) {
        return false;
      }
      dataFile.noteUnsynced(position);
      long[] zeros = new long[length / BLOCK_BYTES];
      Arrays.fill(zeros, BlockChecksum.OF_ZEROS);
      checksums.put(first, zeros);
      if (dataFile.isSpanAHole(page) && BlockChecksum.fitAHole(checksums.getPage(page))) {
        checksums.dropPages(page, 1);
      }
      return true;
    }
  }

  /** Without their checksums, a power cut could bring their bad bytes back as good ones. */
  private void zeroDamaged(long position, int length) throws IOException {
    long[] before = checksums.get(blockAt(position), length / BLOCK_BYTES);
    for (int i = 0; i < before.length; i++) {
      if (BlockChecksum.isDamaged(before[i])) {
        write(Zeros.buffer(BLOCK_BYTES), position + (long) i * BLOCK_BYTES);
      }
    }
  }

  /** Takes the checksums from whole blocks of one span, which are about to become zeros. */
  private void forget(long position, int length) throws IOException {
    prepare(position);
    locks.of(position).noteChange();
    int first = blockAt(position);
    long[] none = new long[length / BLOCK_BYTES];
    checksums.remove(first, none.length);
    inspector.noteChanged(first, none);
  }

  /**
   * Writes zeros over what isn't zero, and leaves the rest alone: it may be a hole, and to fill it
   * would take space.
   */
  public void overwrite(long position, int length) throws IOException {
    ByteBuffer scratch = ByteBuffer.allocate(Math.min(length, BLOCK_BYTES));
    for (int done = 0; done < length; ) {
      int part = Math.min(length - done, BLOCK_BYTES - (int) ((position + done) % BLOCK_BYTES));
      if (part == BLOCK_BYTES && unverified.isAnyIn(blockAt(position + done), 1)) {
        acceptUnverified(position + done); // it may be a hole
      }
      if (!readsAsZeros(scratch.clear().limit(part), position + done)) {
        write(Zeros.buffer(part), position + done);
      }
      done += part;
    }
  }

  private boolean readsAsZeros(ByteBuffer scratch, long position) throws IOException {
    try {
      read(scratch, position);
      return scratch.flip().equals(Zeros.buffer(scratch.limit()));
    } catch (ChecksumException e) {
      return false;
    }
  }

  /** At the end of a block, while nobody else uses the file. */
  @Override
  public void truncate(long size) throws IOException {
    dropChecksums(size, Math.min(data.size(), FileLayer.FILE_BYTES));
    data.truncate(size);
  }

  /** Forgets the checksums from a block on, while nobody else uses the file. */
  public void dropChecksums(long from, long end) throws IOException {
    for (long at = from; at < end; at += lengthInSpan(at, SPAN_BYTES)) {
      if (checksums.hasPage(spanAt(at))) {
        forget(at, lengthInSpan(at, SPAN_BYTES));
        if (at % SPAN_BYTES == 0) {
          checksums.dropPages(spanAt(at), 1);
        }
      }
    }
  }

  /**
   * Writes zeros to whole blocks of one span that have no owner, past the page cache, so that a
   * failure fails no sync. The caller clears the blocks before their next use.
   *
   * @return false if they have a bad sector
   */
  public boolean testWrite(long position, int length) throws IOException {
    prepare(position);
    synchronized (locks.of(position)) {
      forget(position, length);
      return BadSectors.beside(disk.layer(), path)
          .attempt(() -> data.writeDurably(Zeros.buffer(length), position));
    }
  }

  // ---- The file as a whole.

  @Override
  public boolean isSolid(long position, long length) throws IOException {
    return data.isSolid(position, length);
  }

  /** Whether the checksums show that each block that a range touches has other bytes than zeros. */
  public boolean hasData(long position, int length) throws IOException {
    return length == lengthInSpan(position, length)
        && areAllOfData(checksums.get(blockAt(position), blocksIn(position, length)));
  }

  private static boolean areAllOfData(long[] found) {
    for (long sum : found) {
      if (BlockChecksum.fitsAHole(sum) || BlockChecksum.isUnverified(sum)) {
        return false;
      }
    }
    return true;
  }

  /** Syncs only the data. Unsynced checksums are covered by the stale-checksum marks. */
  @Override
  public void sync() throws IOException {
    dataFile.sync();
  }

  @Override
  public void sync(long position, long length) throws IOException {
    dataFile.sync(position, length);
  }

  @Override
  public void startWriteback(long position, long length) throws IOException {
    data.startWriteback(position, length);
  }

  @Override
  public void advise(long position, long length, boolean isNeeded) {
    data.advise(position, length, isNeeded);
  }

  @Override
  public void awaitWriteback(long position, long length) throws IOException {
    dataFile.awaitWriteback(position, length);
  }

  @Override
  public long size() throws IOException {
    return data.size();
  }

  @Override
  public void close() throws IOException {
    try (checksums;
        marks) {
      data.close();
    }
  }

  static int spanAt(long position) {
    return (int) (position / SPAN_BYTES);
  }

  private static int lengthInSpan(long position, long length) {
    return (int) Math.min(length, SPAN_BYTES - position % SPAN_BYTES);
  }

  static int blockAt(long position) {
    return (int) (position / BLOCK_BYTES);
  }

  /** How many blocks a range touches. */
  private static int blocksIn(long position, int length) {
    return length == 0 ? 0 : blockAt(position + length - 1) - blockAt(position) + 1;
  }
}
