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
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An extent file that gives back what was written, or fails. Safe for all threads.
 *
 * <p>A change marks its region, takes its blocks' sums away, changes the data, and puts the new
 * sums. So a kill leaves no wrong sum, and a power cut leaves them only in marked regions. A
 * damaged block keeps its sum until the new data are durable: else a crash could make its old bytes
 * pass for good.
 *
 * <p>After a power cut, the sums of marked regions are <em>doubted</em>. A block that matches such
 * a sum is good. One that doesn't was either written just before the cut, or has rotted. It stays
 * doubted until the caller {@linkplain #believe believes} it, {@linkplain #condemn condemns} it, or
 * {@linkplain #replaceDoubted replaces} it.
 *
 * <p>After a failed sync, Linux may drop pages that it couldn't write, and then reads their older
 * bytes, which match their older sums. So from then on, spans with unsynced changes can't be read,
 * and no block is taken for damaged.
 *
 * <p>A change holds the lock of its span, the blocks whose sums share a page. A read takes it only
 * to look again at a block that didn't match.
 */
public final class CheckedFile implements ExtentFile {

  private static final Logger LOG = LoggerFactory.getLogger(CheckedFile.class);

  static final int SPAN_BYTES = ChecksumFile.BLOCKS_PER_PAGE * BLOCK_BYTES;

  private static final int LOCKS = 256;

  /** A disk that fails altogether is not to fill the log. */
  private static final int MOST_LOGGED = 100;

  private final Path path;
  private final ExtentFile data;
  private final ChecksumFile sums;
  private final StaleChecksumMap marks;
  private final CheckedFiles disk;
  private final UnsyncedSpans unsynced = new UnsyncedSpans();
  private final ChecksumRecovery upkeep;
  private final DamagedBlocks damage = new DamagedBlocks();
  private final DamagedBlocks doubts = new DamagedBlocks();
  private final AtomicLong found = new AtomicLong();
  private final Object[] locks = new Object[LOCKS];

  CheckedFile(
      Path path, ExtentFile data, ChecksumFile sums, StaleChecksumMap marks, CheckedFiles disk) {
    this.path = path;
    this.data = data;
    this.sums = sums;
    this.marks = marks;
    this.disk = disk;
    this.upkeep = new ChecksumRecovery(sums, marks, damage, doubts, this::awaitWrites);
    Arrays.setAll(locks, i -> new Object());
  }

  public ChecksumRecovery upkeep() {
    return upkeep;
  }

  public DamagedBlocks damage() {
    return damage;
  }

  /** The doubted blocks. Those that match their sums leave it when they are first read. */
  public DamagedBlocks doubts() {
    return doubts;
  }

  /** How many blocks were found damaged in this run. */
  public long foundBlocks() {
    return found.get();
  }

  // ---- Reading.

  /**
   * @throws ChecksumException if a sector of it is lost, or a block is doubted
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

  /** Also leaves a block that doesn't match its sum to {@link #read}, which may wait for locks. */
  @Override
  public boolean readCached(ByteBuffer destination, long position) throws IOException {
    int wanted = destination.remaining();
    int skipped = (int) (position % BLOCK_BYTES);
    if (skipped == 0 && wanted % BLOCK_BYTES == 0) {
      int start = destination.position();
      return data.readCached(destination, position)
          && !mayBeOutdated(position, wanted)
          && firstMismatch(destination, start, position, 0, wanted, false) == wanted;
    }
    return readAround(destination, skipped, blocks -> readCached(blocks, position - skipped));
  }

  /**
   * Begins a read of whole blocks past the page cache, while nobody changes them.
   *
   * @param then borrows the blocks; gets null if {@link #read} has to look at them
   * @return false if this file can't be read so, or the sums aren't cached: an event loop ends the
   *     read, and must not wait for them
   */
  public boolean readDirectly(
      AioQueue queue, long position, int length, Consumer<@Nullable ByteBuffer> then)
      throws IOException {
    int descriptor = data.directDescriptor();
    long[] expected =
        descriptor >= 0 && length == lengthInSpan(position, length)
            ? sums.get(blockAt(position), length / BLOCK_BYTES, false)
            : null;
    return expected != null
        && queue.addRead(
            descriptor,
            position,
            length,
            blocks -> then.accept(blocks != null && areSound(blocks, expected) ? blocks : null));
  }

  /** After a failed sync, even blocks that match their sums may be outdated. */
  private boolean areSound(ByteBuffer blocks, long[] expected) {
    return !disk.hasSyncFailed() && matching(blocks, 0, expected) == expected.length;
  }

  /** How many blocks from an index on match their sums, up to the first that doesn't. */
  private static int matching(ByteBuffer blocks, int index, long[] expected) {
    for (int i = 0; i < expected.length; i++) {
      if (expected[i] != BlockChecksum.NONE
          && expected[i]
              != BlockChecksum.of(BlockChecksum.crc(blocks, index + i * BLOCK_BYTES), 0)) {
        return i;
      }
    }
    return expected.length;
  }

  private boolean mayBeOutdated(long position, long length) {
    return disk.hasSyncFailed()
        && IntStream.rangeClosed(spanAt(position), spanAt(position + length - 1))
            .anyMatch(unsynced::contains);
  }

  private void readData(ByteBuffer destination, long position) throws IOException {
    int length = destination.remaining();
    data.read(destination, position);
    if (mayBeOutdated(position, length)) {
      throw outdated();
    }
  }

  private static IOException outdated() {
    return new IOException(
        "a failed sync may have left older data there; check the disk, then restart the server");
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
   * Finds the first block from {@code from} on that doesn't match its sum; {@code length} if all
   * do.
   *
   * @param start the buffer's index of the bytes at {@code position}, from which the others count
   * @param mayWait if not, a sum that isn't cached doesn't match
   */
  private int firstMismatch(
      ByteBuffer blocks, int start, long position, int from, int length, boolean mayWait)
      throws IOException {
    for (int done = from; done < length; ) {
      int count = lengthInSpan(position + done, length - done) / BLOCK_BYTES;
      long[] expected = sums.get(blockAt(position + done), count, mayWait);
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
    if (damaged != null && Arrays.stream(damaged).anyMatch(BlockChecksum::isDoubted)) {
      throw new ChecksumException(path, position, true);
    }
  }

  /**
   * Reads whole blocks, damaged or not.
   *
   * @return the sum of each damaged or doubted block, and none for the others; null if all are good
   */
  public long @Nullable [] salvage(ByteBuffer destination, long position) throws IOException {
    int start = destination.position();
    int length = destination.remaining();
    readData(destination, position);
    long[] damaged = null;
    for (int at = firstMismatch(destination, start, position, 0, length, true);
        at < length;
        at = firstMismatch(destination, start, position, at + BLOCK_BYTES, length, true)) {
      damaged = damaged == null ? new long[length / BLOCK_BYTES] : damaged;
      damaged[at / BLOCK_BYTES] =
          inspect(position + at, destination.slice(start + at, BLOCK_BYTES));
    }
    return damaged != null && BlockChecksum.isAnyFlawed(damaged) ? damaged : null;
  }

  /**
   * As {@link #salvage}, but a bad sector is damage too: its block reads as zeros, with the sum of
   * what it held. That lets a copy go on.
   *
   * @throws IOException if the whole disk fails, which may pass, and is no reason to give data up
   */
  public long @Nullable [] rescue(ByteBuffer destination, long position) throws IOException {
    int start = destination.position();
    int length = destination.remaining();
    try {
      return salvage(destination, position);
    } catch (IOException e) {
      long[] damaged = new long[length / BLOCK_BYTES];
      for (int at = 0; at < length; at += BLOCK_BYTES) {
        damaged[at / BLOCK_BYTES] =
            rescueBlock(position + at, destination.slice(start + at, BLOCK_BYTES));
      }
      destination.position(start + length);
      return BlockChecksum.isAnyFlawed(damaged) ? damaged : null;
    }
  }

  private long rescueBlock(long position, ByteBuffer into) throws IOException {
    try {
      return inspect(position, into);
    } catch (IOException first) {
      synchronized (lockOf(position)) {
        long sum = sums.get(blockAt(position), 1)[0];
        requireWorkingDisk(position, sum, first);
        // The cache may have given that other block, whereas this asks the disk.
        if (BadSectors.beside(disk.layer(), path)
            .attempt(() -> data.read(into.clear(), position))) {
          return inspect(position, into);
        }
        Zeros.fill(into.clear());
        noteDamage(position, "can't be read (" + first.getMessage() + ")");
        return BlockChecksum.mismatched(BlockChecksum.isDoubted(sum) ? BlockChecksum.NONE : sum);
      }
    }
  }

  /** A disk works if it takes a durable write, and gives a block at some distance. */
  private void requireWorkingDisk(long position, long sum, IOException failure) throws IOException {
    if (disk.hasSyncFailed()) {
      throw failure;
    }
    sums.putDurably(blockAt(position), sum);
    ByteBuffer scratch = ByteBuffer.allocate(BLOCK_BYTES);
    long size = data.size();
    for (long distance = BLOCK_BYTES; distance < size; distance *= 2) {
      if ((position + distance < size && canRead(position + distance, scratch))
          || (position >= distance && canRead(position - distance, scratch))) {
        return;
      }
    }
    throw failure;
  }

  private boolean canRead(long position, ByteBuffer block) {
    try {
      data.read(block.clear(), position);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * The {@link BlockChecksum} of a block. Reads the block only if its sum is missing or in doubt.
   */
  public long checksum(long position) throws IOException {
    long sum = sums.get(blockAt(position), 1)[0];
    if (sum != BlockChecksum.NONE && !BlockChecksum.isDoubted(sum) && !disk.hasSyncFailed()) {
      return sum;
    }
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    long damaged = rescueBlock(position, block);
    return damaged != BlockChecksum.NONE
        ? damaged
        : BlockChecksum.of(BlockChecksum.crc(block, 0), 0);
  }

  /**
   * Reads a block while nobody writes it, and notes what it finds. Returns its sum if it is damaged
   * or stays doubted, else none.
   */
  private long inspect(long position, ByteBuffer into) throws IOException {
    int block = blockAt(position);
    synchronized (lockOf(position)) {
      readData(into.clear(), position);
      int crc = BlockChecksum.crc(into, 0);
      long sum = sums.get(block, 1)[0];
      if (BlockChecksum.lostSectors(sum, crc) != 0) {
        if (disk.hasSyncFailed() && !BlockChecksum.isDamaged(sum)) {
          throw outdated();
        }
        sums.put(block, BlockChecksum.mismatched(sum));
        noteDamage(position, "doesn't match its checksum");
        return BlockChecksum.mismatched(sum);
      }
      boolean staysDoubted = BlockChecksum.isDoubted(sum) && !BlockChecksum.matches(sum, crc);
      if (staysDoubted) {
        doubts.set(block, true);
        return sum;
      }
      if (BlockChecksum.isDamaged(sum)) {
        sums.putDurably(block, BlockChecksum.of(crc, 0));
      } else if (sum == BlockChecksum.NONE || BlockChecksum.isDoubted(sum)) {
        providePage(position);
        sums.put(block, BlockChecksum.of(crc, 0));
      }
      damage.set(block, false);
      doubts.set(block, false);
      return BlockChecksum.NONE;
    }
  }

  private void noteDamage(long position, String what) {
    doubts.set(blockAt(position), false);
    if (damage.set(blockAt(position), true)) {
      found.incrementAndGet();
      marks.askForUpkeep();
      if (damage.count() <= MOST_LOGGED) {
        LOG.warn("the block at byte {} of {} {}; check the disk", position, path, what);
      }
    }
  }

  /**
   * Checks whole blocks of one span, as many as the buffer holds, and gives sums to those that have
   * none.
   *
   * @return false if there was nothing to read
   */
  public boolean scrub(long position, ByteBuffer scratch) throws IOException {
    int first = blockAt(position);
    long[] expected = sums.get(first, scratch.capacity() / BLOCK_BYTES);
    boolean isSuspect = damage.isAnyIn(first, expected.length);
    if (!isSuspect
        && BlockChecksum.fitAHole(expected)
        && data.isHole(position, scratch.capacity())) {
      believeHole(position, expected.length);
      return false;
    }
    try {
      data.read(scratch.clear(), position);
    } catch (IOException e) {
      isSuspect = true;
    }
    for (int i = 0; i < expected.length; i++) {
      int at = i * BLOCK_BYTES;
      if (isSuspect || expected[i] != BlockChecksum.of(BlockChecksum.crc(scratch, at), 0)) {
        try {
          inspect(position + at, scratch.slice(at, BLOCK_BYTES));
        } catch (IOException e) {
          if (disk.hasSyncFailed()) {
            throw e;
          }
          noteDamage(position + at, "can't be read (" + e.getMessage() + ")");
        }
      }
    }
    return true;
  }

  /**
   * Ends the doubts about blocks that were a hole a moment ago. A write since has ended its own.
   */
  private void believeHole(long position, int count) throws IOException {
    int first = blockAt(position);
    if (doubts.isAnyIn(first, count)) {
      synchronized (lockOf(position)) {
        long[] now = sums.get(first, count);
        Arrays.setAll(
            now,
            i ->
                now[i] == BlockChecksum.doubted(BlockChecksum.OF_ZEROS)
                    ? BlockChecksum.OF_ZEROS
                    : now[i]);
        sums.put(first, now);
        noteChanged(first, now);
      }
    }
  }

  /** Gives a block the doubted sum that it has at its source. */
  public void doubt(long position, long sum) throws IOException {
    synchronized (lockOf(position)) {
      doubts.set(blockAt(position), true);
      sums.put(blockAt(position), sum);
    }
    marks.noteDamaged(upkeep::flawedRegions);
    marks.askForUpkeep();
  }

  // ---- Doubted blocks. Each call leaves a block alone that isn't doubted, or matches its sum.

  /** Takes a block to have been written before the power cut. */
  public void believe(long position) throws IOException {
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    synchronized (lockOf(position)) {
      if (BlockChecksum.isDoubted(rescueBlock(position, block))) {
        endDoubt(position, block);
      }
    }
  }

  /** Takes a block to have rotted, since it can't have been written. */
  public void condemn(long position) throws IOException {
    synchronized (lockOf(position)) {
      long sum = rescueBlock(position, ByteBuffer.allocate(BLOCK_BYTES));
      if (BlockChecksum.isDoubted(sum)) {
        sums.put(blockAt(position), BlockChecksum.mismatched(sum));
        noteDamage(position, "doesn't match its checksum");
      }
    }
  }

  /** Gives a block other bytes, durably: hosts are about to read them. */
  public void replaceDoubted(long position, ByteBuffer good) throws IOException {
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    synchronized (lockOf(position)) {
      if (BlockChecksum.isDoubted(rescueBlock(position, block))) {
        if (!block.clear().equals(good)) {
          data.writeDurably(good.duplicate(), position);
        }
        endDoubt(position, good.slice());
      }
    }
  }

  private void endDoubt(long position, ByteBuffer block) throws IOException {
    sums.put(blockAt(position), BlockChecksum.of(BlockChecksum.crc(block.clear(), 0), 0));
    doubts.set(blockAt(position), false);
  }

  // ---- Writing.

  /** Whether a write within one region would need no sync, as far as is known. */
  public boolean isPrepared(long position, int length) {
    return marks.isMarked(StaleChecksumMap.regionOf(position))
        && !damage.isAnyIn(blockAt(position), blocksIn(position, length));
  }

  /** Has the disk fetch the page of a block's sum, which a write needs even if it knows the sum. */
  public void prefetchSum(long position) {
    sums.prefetch(spanAt(position), 1);
  }

  /** Marks a region. Each change does so itself, but with locks held. */
  public void prepare(long position) throws IOException {
    marks.mark(StaleChecksumMap.regionOf(position));
  }

  /**
   * The part of a damaged block that the write doesn't cover stays lost, and a doubted block stays
   * doubted unless it is written whole.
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
        synchronized (lockOf(at)) {
          if (!isLogged) {
            prepare(at);
          }
          BadSectors badSectors = disk.badSectors();
          if (badSectors == null) {
            replace(source, at, sumsAfter(source, at));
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
   * Writes whole blocks of one span as {@link #salvage} gave them: what was lost or doubted there
   * is so here.
   */
  public void writeSalvaged(ByteBuffer source, long position, long[] damaged) throws IOException {
    long[] after = sumsAfter(source, position);
    Arrays.setAll(after, i -> BlockChecksum.isFlawed(damaged[i]) ? damaged[i] : after[i]);
    synchronized (lockOf(position)) {
      prepare(position);
      replace(source, position, after);
      noteDoubts(blockAt(position), after);
    }
    if (doubts.isAnyIn(blockAt(position), after.length)) {
      marks.noteDamaged(upkeep::flawedRegions);
    }
  }

  private long[] sumsAfter(ByteBuffer source, long position) throws IOException {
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
              : sumAfterPart(source.slice(index, length), position + done);
      done += length;
    }
    return after;
  }

  private long sumAfterPart(ByteBuffer part, long position) throws IOException {
    int from = (int) (position % BLOCK_BYTES);
    ByteBuf scratch = PooledByteBufAllocator.DEFAULT.directBuffer(BLOCK_BYTES, BLOCK_BYTES);
    try {
      ByteBuffer block = scratch.nioBuffer(0, BLOCK_BYTES);
      // A replay can't refuse its write, so there the rest of an unreadable block is lost.
      long damaged =
          disk.badSectors() == null
              ? inspect(position - from, block)
              : rescueBlock(position - from, block);
      if (BlockChecksum.isDoubted(damaged)) {
        return damaged;
      }
      int lost =
          damaged == BlockChecksum.NONE
              ? 0
              : BlockChecksum.lostSectors(damaged, BlockChecksum.crc(block, 0))
                  & ~BlockChecksum.sectorsWithin(from, from + part.remaining());
      return BlockChecksum.of(BlockChecksum.crc(block.position(from).put(part), 0), lost);
    } finally {
      scratch.release();
    }
  }

  private void replace(ByteBuffer source, long position, long[] after) throws IOException {
    providePage(position);
    int first = blockAt(position);
    long[] before = sums.get(first, after.length);
    if (BlockChecksum.isAnyDamaged(before) || BlockChecksum.isAnyDamaged(after)) {
      replaceDamaged(source, position, before, after);
    } else {
      int start = source.position();
      sums.put(first, new long[after.length]);
      try {
        data.write(source, position);
      } catch (IOException e) {
        // The blocks that it hasn't reached are what they were.
        Arrays.fill(before, 0, blocksIn(position, source.position() - start), BlockChecksum.NONE);
        sums.put(first, before);
        throw e;
      } finally {
        unsynced.add(spanAt(position));
      }
      sums.put(first, after);
    }
    noteChanged(first, after);
  }

  /** A block that the disk doesn't take counts as damaged, so that its old bytes aren't served. */
  private void replaceSingly(ByteBuffer source, long position, BadSectors badSectors)
      throws IOException {
    providePage(position);
    long[] after = sumsAfter(source, position);
    int first = blockAt(position);
    for (int i = 0; i < after.length; i++) {
      long at = (long) (first + i) * BLOCK_BYTES;
      int from = (int) Math.max(0, position - at);
      int length = Math.min(BLOCK_BYTES - from, source.remaining());
      ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
      if (length < BLOCK_BYTES) {
        rescueBlock(at, block);
      }
      if (BlockChecksum.isDamaged(after[i])) {
        marks.noteDamaged(upkeep::flawedRegions);
        sums.putDurably(first + i, after[i]); // first, or a crash could make its zeros look sound
      }
      block.clear().put(from, source, source.position(), length);
      source.position(source.position() + length);
      if (badSectors.attempt(() -> data.writeDurably(block.clear(), at))) {
        sums.put(first + i, after[i]);
      } else {
        after[i] = BlockChecksum.mismatched(after[i]);
        noteDamage(at, "takes no write");
        marks.noteDamaged(upkeep::flawedRegions);
        sums.putDurably(first + i, after[i]);
      }
    }
    noteChanged(first, after);
  }

  private void replaceDamaged(ByteBuffer source, long position, long[] before, long[] after)
      throws IOException {
    int first = blockAt(position);
    long[] meanwhile = new long[after.length];
    for (int i = 0; i < after.length; i++) {
      if (BlockChecksum.isDamaged(before[i]) || BlockChecksum.isDamaged(after[i])) {
        meanwhile[i] = BlockChecksum.isDamaged(before[i]) ? before[i] : after[i];
        damage.set(first + i, true);
        marks.askForUpkeep();
      }
    }
    marks.noteDamaged(upkeep::flawedRegions);
    sums.putDurably(first, meanwhile);
    data.writeDurably(source, position);
    sums.putDurably(first, after);
  }

  private void noteDoubts(int first, long[] after) {
    for (int i = 0; i < after.length; i++) {
      doubts.set(first + i, BlockChecksum.isDoubted(after[i]));
    }
  }

  private void noteChanged(int first, long[] after) {
    if (doubts.isAnyIn(first, after.length)) {
      noteDoubts(first, after);
    }
    if (damage.isAnyIn(first, after.length)) {
      for (int i = 0; i < after.length; i++) {
        if (damage.set(first + i, BlockChecksum.isDamaged(after[i]))) {
          marks.askForUpkeep();
        }
      }
    }
  }

  /** On a full disk the blocks stay without sums, so that they can still be written over. */
  private void providePage(long position) throws IOException {
    int page = spanAt(position);
    if (!sums.hasPage(page) && disk.hasRoom()) {
      try {
        sums.addPage(page, isSpanAHole(page) ? BlockChecksum.OF_ZEROS : BlockChecksum.NONE);
      } catch (IOException e) {
        LOG.debug("the blocks at byte {} of {} get their checksums later", position, path, e);
      }
    }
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
      if (!punchInSpan(at, lengthInSpan(at, to - at))) {
        return false;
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

  /** Whether both the sums and the file system say that whole blocks are a hole. */
  @Override
  public boolean isKnownHole(long position, long length) throws IOException {
    return fitAHole(position, position + length)
        && data.isKnownHole(position, length)
        && !mayBeOutdated(position, length);
  }

  private boolean fitAHole(long from, long to) throws IOException {
    for (long at = from; at < to; at += lengthInSpan(at, to - at)) {
      if (sums.hasPage(spanAt(at))
          && !BlockChecksum.fitAHole(
              sums.get(blockAt(at), lengthInSpan(at, to - at) / BLOCK_BYTES))) {
        return false;
      }
    }
    return true;
  }

  private boolean punchInSpan(long position, int length) throws IOException {
    int first = blockAt(position);
    int page = spanAt(position);
    prepare(position);
    synchronized (lockOf(position)) {
      zeroDamaged(position, length);
      forget(position, length);
      if (!data.punch(position, length)) {
        return false;
      }
      unsynced.add(page);
      long[] zeros = new long[length / BLOCK_BYTES];
      Arrays.fill(zeros, BlockChecksum.OF_ZEROS);
      sums.put(first, zeros);
      if (isSpanAHole(page) && BlockChecksum.fitAHole(sums.getPage(page))) {
        sums.dropPages(page, 1);
      }
      return true;
    }
  }

  /** Without their sums, a power cut could bring their bad bytes back as good ones. */
  private void zeroDamaged(long position, int length) throws IOException {
    long[] before = sums.get(blockAt(position), length / BLOCK_BYTES);
    for (int i = 0; i < before.length; i++) {
      if (BlockChecksum.isDamaged(before[i])) {
        write(Zeros.buffer(BLOCK_BYTES), position + (long) i * BLOCK_BYTES);
      }
    }
  }

  /** Takes the sums from whole blocks of one span, which are about to become zeros. */
  private void forget(long position, int length) throws IOException {
    prepare(position);
    int first = blockAt(position);
    long[] none = new long[length / BLOCK_BYTES];
    sums.put(first, none);
    noteChanged(first, none);
  }

  /**
   * Writes zeros over what isn't zero, and leaves the rest alone: it may be a hole, and to fill it
   * would take space.
   */
  public void overwrite(long position, int length) throws IOException {
    ByteBuffer scratch = ByteBuffer.allocate(Math.min(length, BLOCK_BYTES));
    for (int done = 0; done < length; ) {
      int part = Math.min(length - done, BLOCK_BYTES - (int) ((position + done) % BLOCK_BYTES));
      if (part == BLOCK_BYTES && doubts.isAnyIn(blockAt(position + done), 1)) {
        believe(position + done); // it may be a hole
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
    dropSums(size, Math.min(data.size(), FileLayer.FILE_BYTES));
    data.truncate(size);
  }

  /** Forgets the sums from a block on, while nobody else uses the file. */
  public void dropSums(long from, long end) throws IOException {
    for (long at = from; at < end; at += lengthInSpan(at, SPAN_BYTES)) {
      if (sums.hasPage(spanAt(at))) {
        forget(at, lengthInSpan(at, SPAN_BYTES));
        if (at % SPAN_BYTES == 0) {
          sums.dropPages(spanAt(at), 1);
        }
      }
    }
  }

  // ---- The file as a whole.

  @Override
  public boolean isSolid(long position, long length) throws IOException {
    return data.isSolid(position, length);
  }

  /** Whether the sums show that each block that a range touches has other bytes than zeros. */
  public boolean hasData(long position, int length) throws IOException {
    return length == lengthInSpan(position, length)
        && areAllOfData(sums.get(blockAt(position), blocksIn(position, length)));
  }

  private static boolean areAllOfData(long[] found) {
    for (long sum : found) {
      if (BlockChecksum.fitsAHole(sum) || BlockChecksum.isDoubted(sum)) {
        return false;
      }
    }
    return true;
  }

  /** The data alone: the marks answer for the sums. */
  @Override
  public void sync() throws IOException {
    BitSet spans = unsynced.beginSync();
    data.sync();
    // Linux reports a failure only once, perhaps to another thread.
    if (!disk.hasSyncFailed()) {
      unsynced.synced(spans);
    }
  }

  @Override
  public void sync(long position, long length) throws IOException {
    data.sync(position, length);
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
    data.awaitWriteback(position, length);
  }

  @Override
  public long size() throws IOException {
    return data.size();
  }

  @Override
  public void close() throws IOException {
    try (sums;
        marks) {
      data.close();
    }
  }

  private void awaitWrites() {
    for (Object lock : locks) {
      synchronized (lock) {
        // The previous holder has finished.
      }
    }
  }

  private boolean isSpanAHole(int span) throws IOException {
    return data.isKnownHole((long) span * SPAN_BYTES, SPAN_BYTES);
  }

  private Object lockOf(long position) {
    return locks[spanAt(position) % LOCKS];
  }

  private static int spanAt(long position) {
    return (int) (position / SPAN_BYTES);
  }

  private static int lengthInSpan(long position, long length) {
    return (int) Math.min(length, SPAN_BYTES - position % SPAN_BYTES);
  }

  private static int blockAt(long position) {
    return (int) (position / BLOCK_BYTES);
  }

  /** How many blocks a range touches. */
  private static int blocksIn(long position, int length) {
    return length == 0 ? 0 : blockAt(position + length - 1) - blockAt(position) + 1;
  }
}
