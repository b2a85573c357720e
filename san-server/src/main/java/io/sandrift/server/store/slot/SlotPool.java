package io.sandrift.server.store.slot;

import static io.sandrift.server.store.checksum.BlockChecksum.BLOCK_BYTES;
import static java.util.Objects.requireNonNull;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.store.checksum.ChecksumException;
import io.sandrift.server.store.checksum.ChecksummedFile;
import io.sandrift.server.store.checksum.ChecksummedFileOpener;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.file.AioQueue;
import io.sandrift.server.store.file.DiskSpace;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.Zeros;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Allocates the slots of one size in a store's extent files, maps each slot to its file and offset,
 * and reads and writes it there. Safe for all threads.
 *
 * <pre>
 *   never used ──take──▶ in use ──free──▶ freed ──cleared and synced──▶ clean ──take──▶ in use
 * </pre>
 *
 * <p>Only memory records which slots are clean, with a bit for each. After a start, all slots
 * without an owner count as freed; punching a hole that already exists writes nothing. The files
 * are truncated after the last slot that the index knows. Otherwise a slot could be assumed to hold
 * zeros, although it was filled by a write whose index entry a power cut has lost.
 *
 * <p>A slot that has failed its test after a failed sync is never used again; see {@link
 * SuspectSlots}. It keeps its blocks, so that the file system gives them to no other slot.
 */
public final class SlotPool implements Closeable {

  /** 1 PiB in all. Small slots have fewer files; see {@link #maxSlots}. */
  public static final int MAX_FILES = 65_536;

  /** The files that releases up to 0.7 know, which hold 64 TiB. */
  private static final int LOW_FILES = 4096;

  /** A shorter hole costs more than it gives back, and cuts the file into fragments. */
  private static final int SHORTEST_HOLE_BYTES = 32 * 1024;

  private static final int TEST_BYTES = 256 * 1024;

  public static final int PREFETCH_BYTES = 1 << 20;

  private final ChecksummedFileOpener opener;
  private final Writeback writeback;
  private final Path directory;
  private final int slotBytes;
  private final int slotsPerFile;
  private final Map<Integer, WrittenBlocks> written = new ConcurrentHashMap<>();

  private final SuspectSlots suspects;

  /** The open files, by their index. Changed under this. */
  private final Map<Integer, ChecksummedFile> files = new ConcurrentHashMap<>();

  /** One estimate for each open file. */
  private final Map<Integer, WritebackEstimate> dirtyRegions = new ConcurrentHashMap<>();

  /** Slots without an owner that may still hold data. Guarded by this. */
  private final BitSet freed = new BitSet();

  /** How many of them there are, with those that are being cleared. Guarded by this. */
  private long freedSlots;

  /** About how much of the disk they take. Guarded by this. */
  private long freedDataBytes;

  /** Where the search for slots to clear continues. Guarded by this. */
  private int nextFreed;

  /** The slots that read as zeros and may be taken. Guarded by this. */
  private final BitSet clean = new BitSet();

  /** How many of them there are. Guarded by this. */
  private long cleanSlots;

  /** No clean one is below it. Guarded by this. */
  private int firstClean;

  /** The first slot that was never used. Guarded by this. */
  private long fresh;

  /** Where the files ended at the last {@link #releasePreallocation}. Guarded by this. */
  private long releasedAt;

  /** True until the file system refuses to punch a hole. Tried for each file that is opened. */
  private volatile boolean hasHoles = true;

  /** No file from this one on is open. Written under this. */
  private volatile int openLimit;

  /** The length of each file at the start. It holds until the file is opened. */
  private volatile List<Long> startLengths = List.of();

  /** Guarded by this. */
  private boolean isClosed;

  public SlotPool(
      ChecksummedFileOpener opener, Writeback writeback, Path directory, int slotBytes) {
    this.opener = opener;
    this.writeback = writeback;
    this.directory = directory;
    this.slotBytes = slotBytes;
    this.slotsPerFile = (int) (FileLayer.FILE_BYTES / slotBytes);
    this.suspects =
        new SuspectSlots(opener.layer(), directory.resolve("suspect-" + slotBytes / 1024 + "k"));
  }

  /** How many slots of a size a store has: whole files of them, whose numbers fit an int. */
  public static long maxSlots(int slotBytes) {
    long perFile = FileLayer.FILE_BYTES / slotBytes;
    return Math.min(MAX_FILES, Integer.MAX_VALUE / perFile) * perFile;
  }

  /** Whether a slot lies beyond the first 64 TiB, where releases up to 0.7 can't read it. */
  public boolean isHigh(long slot) {
    return fileIndexOf(slot) >= LOW_FILES;
  }

  /** The share of all possible slots that have an owner. */
  public synchronized double ownedShare() {
    return (double) (fresh - freedSlots - cleanSlots) / maxSlots(slotBytes);
  }

  public int slotBytes() {
    return slotBytes;
  }

  /**
   * Says, once at the start, which slots have an owner; cuts off everything behind them, and takes
   * all others for freed. Most files are opened only on first use.
   *
   * @return the files that the last run may have left dirty
   */
  public Set<Integer> begin(BitSet owned) throws IOException {
    suspects.load();
    int end = Math.max(owned.length(), suspects.limit());
    // In a set of its own, as a set never gives memory back: 60 TiB take 8 MB.
    BitSet unowned = owned.get(0, end);
    unowned.flip(0, end);
    unowned.andNot(suspects.retired());
    synchronized (this) {
      fresh = end;
      freed.or(unowned);
      freedSlots = freed.cardinality();
    }
    List<Long> lengths = new ArrayList<>();
    Set<Integer> dirty = new TreeSet<>();
    for (int index = 0; index < MAX_FILES; index++) {
      Path path = path(index);
      long usedBytes =
          Math.max(0, Math.min(slotsPerFile, end - (long) index * slotsPerFile)) * slotBytes;
      if (usedBytes == 0 && !path.toFile().exists()) {
        break;
      }
      ChecksummedFileOpener.Found found = opener.inspect(path);
      lengths.add(found.length());
      if (found.mayBeDirty()) {
        dirty.add(index);
      }
      // The first file tells whether there are holes.
      if (index == 0 || found.needsRecovery()) {
        open(index);
      }
      if (found.length() > usedBytes) {
        file(index).truncate(usedBytes);
        // Before anything is written there again, or a power cut could bring the old bytes back.
        file(index).sync();
      }
    }
    startLengths = lengths;
    return dirty;
  }

  /**
   * After a power cut, before any write: the checksums of a logged write may have outlasted its
   * slot and the file's length, and would make the next owner's zeros look damaged.
   */
  public synchronized void dropChecksumsAfterLastSlot() throws IOException {
    if (position(fresh) > 0) {
      fileOf(fresh).dropChecksums(position(fresh), FileLayer.FILE_BYTES);
    }
  }

  /** No file from this one on has anything. */
  public int fileLimit() {
    return Math.max(openLimit, startLengths.size());
  }

  /** Doesn't open the file. */
  public long length(int index) throws IOException {
    ChecksummedFile file = files.get(index);
    if (file != null) {
      return file.size();
    }
    return index < startLengths.size() ? startLengths.get(index) : 0;
  }

  /**
   * Takes a slot that reads as zeros; a clean one first, so that files grow last. Returns -1 when
   * there is none.
   */
  public synchronized long take(boolean mayGrow) {
    int slot = clean.nextSetBit(firstClean);
    if (slot >= 0) {
      clean.clear(slot);
      cleanSlots--;
      firstClean = slot + 1;
      return slot;
    }
    firstClean = Integer.MAX_VALUE;
    if (!mayGrow || fresh >= maxSlots(slotBytes)) {
      return -1;
    }
    return fresh++;
  }

  /**
   * XFS sets space aside behind a growing file, as much as the file holds. This gives it back. The
   * lock keeps those slots from being taken meanwhile.
   *
   * @return false if the file hasn't grown since the last call
   */
  public synchronized boolean releasePreallocation() throws IOException {
    ChecksummedFile last = hasHoles && position(fresh) > 0 ? files.get(fileIndexOf(fresh)) : null;
    long end = last == null ? 0 : fileIndexOf(fresh) * FileLayer.FILE_BYTES + last.size();
    if (last == null || end == releasedAt) {
      return false;
    }
    releasedAt = end;
    last.releaseFrom(position(fresh));
    return true;
  }

  /** The slot that is likely to be taken next. */
  public synchronized long next() {
    int slot = clean.nextSetBit(firstClean);
    return slot >= 0 ? slot : Math.min(fresh, maxSlots(slotBytes) - 1);
  }

  /** Gives a slot back that the index has no entry for any more, or never had. */
  public synchronized void free(long slot) {
    if (freed.get((int) slot) || clean.get((int) slot)) {
      // It would be cleared again, perhaps after it has got a new owner.
      FaultHandler.report(
          "Freeing a slot", new IllegalStateException("slot " + slot + " has no owner"));
      return;
    }
    freed.set((int) slot);
    freedSlots++;
  }

  /** Says how much of the disk the slots take that are about to be freed. */
  public synchronized void addFreedData(long bytes) {
    freedDataBytes += bytes;
  }

  /** About how much space clearing the freed slots gives back; 0 only if there are none. */
  public synchronized long freedDataBytes() {
    return Math.min(freedBytes(), Math.max(BLOCK_BYTES, freedDataBytes));
  }

  /** How many bytes of slots nobody owns that aren't fit for use yet. */
  public synchronized long freedBytes() {
    return freedSlots * slotBytes;
  }

  /**
   * Hands over all freed slots of one file, each time of another; null when there are none. Each of
   * them is to come back through {@link #addClean} or {@link #putBack}.
   */
  public synchronized @Nullable BitSet takeFreed() {
    int first = freed.nextSetBit(nextFreed);
    if (first < 0) {
      first = freed.nextSetBit(0);
    }
    if (first < 0) {
      return null;
    }
    int start = first / slotsPerFile * slotsPerFile;
    nextFreed = start + slotsPerFile;
    BitSet taken = new BitSet(nextFreed);
    for (int slot = first; slot >= 0 && slot < nextFreed; ) {
      int end = Math.min(nextFreed, freed.nextClearBit(slot));
      taken.set(slot, end);
      slot = freed.nextSetBit(end);
    }
    freed.clear(start, nextFreed);
    return taken;
  }

  /** Lets slots be taken again that were cleared, durably. */
  public synchronized void addClean(BitSet slots) {
    if (!slots.isEmpty()) {
      clean.or(slots);
      cleanSlots += slots.cardinality();
      firstClean = Math.min(firstClean, slots.nextSetBit(0));
      freedDataBytes -= (long) ((double) freedDataBytes * slots.cardinality() / freedSlots);
      freedSlots -= slots.cardinality();
    }
  }

  /** The first slot from this one on that must pass a {@link #test} before its reuse, or -1. */
  public int nextSuspect(int from) {
    return suspects.next(from);
  }

  /**
   * Tests whether a slot from {@link #takeFreed} can be written. If not, it is retired, and must
   * not come back. {@link #saveTests} must follow.
   *
   * @throws IOException if the whole disk fails
   */
  public boolean test(int slot) throws IOException {
    boolean isSound = true;
    try {
      for (int at = 0; at < slotBytes; at += TEST_BYTES) {
        isSound &= fileOf(slot).testWrite(position(slot) + at, Math.min(TEST_BYTES, slotBytes));
      }
    } catch (IOException e) {
      if (!DiskSpace.isOutOfSpace(e)) {
        throw e; // a full disk needs the slot's space, even untested
      }
    }
    suspects.noteTested(slot, isSound);
    if (!isSound) {
      synchronized (this) {
        freedSlots--;
      }
    }
    return isSound;
  }

  public void saveTests() {
    suspects.save();
  }

  private void noteFailedSync(int fileIndex, BitSet spans) {
    long start = (long) fileIndex * slotsPerFile;
    spans.stream()
        .mapToLong(span -> (long) span * ChecksummedFile.SPAN_BYTES)
        .forEach(
            from -> {
              long last = from + ChecksummedFile.SPAN_BYTES - 1;
              suspects.add((int) (start + from / slotBytes), (int) (start + last / slotBytes + 1));
            });
    suspects.save();
  }

  /** Takes slots back that could not be cleared now. */
  public synchronized void putBack(BitSet slots) {
    freed.or(slots);
  }

  /**
   * @throws ChecksumException if the bytes are not what was written
   */
  public void read(long slot, int offset, ByteBuffer destination) throws IOException {
    fileOf(slot).read(destination, position(slot) + offset);
  }

  /** Has the disk fetch a part of a slot in one access. */
  public void prefetch(long slot, int offset, int length) throws IOException {
    fileOf(slot).advise(position(slot) + offset, length, true);
  }

  /** See {@link ChecksummedFile#isKnownHole}. */
  public boolean isKnownHole(long slot, int offset, int length) throws IOException {
    return fileOf(slot).isKnownHole(position(slot) + offset, length);
  }

  /** See {@link ChecksummedFile#readCached}. Opens no file. */
  public boolean readCached(long slot, int offset, ByteBuffer destination) throws IOException {
    ChecksummedFile file = files.get(fileIndexOf(slot));
    return file != null && file.readCached(destination, position(slot) + offset);
  }

  /** See {@link ChecksummedFile#readDirectly}. */
  public boolean readDirectly(
      AioQueue queue, long slot, int offset, int length, Consumer<@Nullable ByteBuffer> then)
      throws IOException {
    return fileOf(slot).readDirectly(queue, position(slot) + offset, length, then);
  }

  /** Returns how many more bytes the slot takes, like the other calls that change it. */
  public int write(long slot, int offset, ByteBuffer source) throws IOException {
    return write(slot, offset, source, false);
  }

  /** See {@link ChecksummedFile#write(ByteBuffer, long, boolean)}. */
  public int write(long slot, int offset, ByteBuffer source, boolean isLogged) throws IOException {
    int index = fileIndexOf(slot);
    long position = position(slot) + offset;
    int length = source.remaining();
    boolean isOverwrite = file(index).hasData(position, length);
    file(index).write(source, position, isLogged);
    requireNonNull(dirtyRegions.get(index)).wrote(position, length);
    return isOverwrite ? 0 : noteWritten(slot, offset, length, isLogged);
  }

  /** See {@link ChecksummedFile#salvage}. */
  public long @Nullable [] salvage(long slot, int offset, ByteBuffer destination)
      throws IOException {
    return fileOf(slot).salvage(destination, position(slot) + offset);
  }

  /** See {@link ChecksummedFile#rescue}. */
  public long @Nullable [] rescue(long slot, int offset, ByteBuffer destination, ReadSource source)
      throws IOException {
    return fileOf(slot).rescue(destination, position(slot) + offset, source);
  }

  /** See {@link ChecksummedFile#storedChecksums}. */
  public long[] storedChecksums(long slot, int offset, int count) throws IOException {
    return fileOf(slot).storedChecksums(position(slot) + offset, count);
  }

  /** See {@link ChecksummedFile#checksum}. */
  public long checksum(long slot, int offset) throws IOException {
    return fileOf(slot).checksum(position(slot) + offset);
  }

  /** Within one grain of 64 KiB. */
  public int writeSalvaged(long slot, int offset, ByteBuffer source, long[] damaged)
      throws IOException {
    int length = source.remaining();
    fileOf(slot).writeSalvaged(source, position(slot) + offset, damaged);
    return noteWritten(slot, offset, length, false);
  }

  /** Whether any of these whole blocks is known to be damaged. Reads nothing. */
  public boolean isDamaged(long slot, int offset, int length) {
    ChecksummedFile file = files.get(fileIndexOf(slot));
    return file != null
        && file.damage()
            .isAnyIn((int) ((position(slot) + offset) / BLOCK_BYTES), length / BLOCK_BYTES);
  }

  /** Whether any of these whole blocks is unverified. Reads nothing. */
  public boolean isUnverified(long slot, int offset, int length) {
    ChecksummedFile file = files.get(fileIndexOf(slot));
    return file != null
        && file.unverified()
            .isAnyIn((int) ((position(slot) + offset) / BLOCK_BYTES), length / BLOCK_BYTES);
  }

  /**
   * Accepts the unverified blocks in a range of whole blocks; see {@link
   * ChecksummedFile#acceptUnverified}.
   */
  public void acceptUnverified(long slot, int offset, int length) throws IOException {
    for (int at = offset;
        at < offset + length && isUnverified(slot, at, offset + length - at);
        at += BLOCK_BYTES) {
      if (isUnverified(slot, at, BLOCK_BYTES)) {
        fileOf(slot).acceptUnverified(position(slot) + at);
      }
    }
  }

  /** See {@link ChecksummedFile#markUnverified}. */
  public void markUnverified(long slot, int offset, long sum) throws IOException {
    fileOf(slot).markUnverified(position(slot) + offset, sum);
  }

  /** See {@link ChecksummedFile#markDamaged}. */
  public void markDamaged(long slot, int offset) throws IOException {
    fileOf(slot).markDamaged(position(slot) + offset);
  }

  /** See {@link ChecksummedFile#replaceUnverified}. */
  public int replaceUnverified(long slot, int offset, ByteBuffer block) throws IOException {
    fileOf(slot).replaceUnverified(position(slot) + offset, block);
    return noteWritten(slot, offset, BLOCK_BYTES, false);
  }

  /** Whether a write to the slot would need no sync. */
  public boolean isPrepared(long slot) {
    ChecksummedFile file = files.get(fileIndexOf(slot));
    return file != null && file.isPrepared(position(slot), slotBytes);
  }

  /** The same for a logged write, which needs no mark. */
  public boolean isPreparedIfLogged(long slot) {
    return files.get(fileIndexOf(slot)) != null && !isDamaged(slot, 0, slotBytes);
  }

  /** Has the disk fetch a block's checksum. Opens no file. */
  public void prefetchChecksum(long slot, int offset) {
    ChecksummedFile file = files.get(fileIndexOf(slot));
    if (file != null) {
      file.prefetchChecksum(position(slot) + offset);
    }
  }

  /** See {@link ChecksummedFile#requireChecksums}. */
  public void requireChecksums(long slot, int offset) throws IOException {
    fileOf(slot).requireChecksums(position(slot) + offset);
  }

  /** Does the sync that the first write to a region needs. */
  public void prepare(long slot) throws IOException {
    fileOf(slot).prepare(position(slot));
  }

  /** Whether a part of a slot can be written without taking space. */
  public boolean isSolid(long slot, int offset, int length) throws IOException {
    return fileOf(slot).isSolid(position(slot) + offset, length);
  }

  /** Whether space that is freed goes back to the file system. */
  public boolean hasHoles() {
    return hasHoles;
  }

  /** Makes a part of a slot read as zeros, and gives its space back if it's worth it. */
  public int zero(long slot, int offset, int length) throws IOException {
    if (length >= SHORTEST_HOLE_BYTES && punch(slot, offset, length)) {
      return notePunched(slot, offset, length);
    }
    overwrite(slot, offset, length);
    return 0;
  }

  /** Gives back the space around a short range that was just zeroed, if all of it is zeros. */
  public int trimAround(long slot, int offset, int length) throws IOException {
    int more = 0;
    int first = offset - offset % SHORTEST_HOLE_BYTES;
    for (int at = first;
        length < SHORTEST_HOLE_BYTES && at < offset + length;
        at += SHORTEST_HOLE_BYTES) {
      if (readsAsZeros(slot, at, ByteBuffer.allocate(SHORTEST_HOLE_BYTES))
          && punch(slot, at, SHORTEST_HOLE_BYTES)) {
        more += notePunched(slot, at, SHORTEST_HOLE_BYTES);
      }
    }
    return more;
  }

  /**
   * Whether a whole slot reads as zeros.
   *
   * @param likelyData where the search begins
   */
  public boolean isBlank(long slot, int likelyData) {
    ByteBuffer scratch = ByteBuffer.allocate(SHORTEST_HOLE_BYTES);
    int first = likelyData - likelyData % SHORTEST_HOLE_BYTES;
    for (int done = 0; done < slotBytes; done += SHORTEST_HOLE_BYTES) {
      if (!readsAsZeros(slot, (first + done) % slotBytes, scratch.clear())) {
        return false;
      }
    }
    return true;
  }

  private boolean readsAsZeros(long slot, int offset, ByteBuffer scratch) {
    try {
      read(slot, offset, scratch);
      return scratch.clear().equals(Zeros.buffer(scratch.capacity()));
    } catch (IOException e) {
      return false; // what can't be read isn't known to be zeros
    }
  }

  /** See {@link ChecksummedFile#isPunched}. */
  public boolean isPunched(long slot, long length) throws IOException {
    return hasHoles && fileOf(slot).isPunched(position(slot), length);
  }

  /**
   * Makes a hole from a place in one slot on, which may reach over following slots of the same
   * file.
   *
   * @return false where there can't be any; then nothing has changed
   */
  public boolean punch(long slot, int offset, long length) throws IOException {
    if (hasHoles && !fileOf(slot).punch(position(slot) + offset, length)) {
      hasHoles = false;
    }
    return hasHoles;
  }

  /**
   * Writes zeros over what isn't zero, and leaves the rest alone: it may be a hole, and to fill it
   * would take space.
   */
  public void overwrite(long slot, int offset, int length) throws IOException {
    fileOf(slot).overwrite(position(slot) + offset, length);
  }

  // ---- Counting space; see WrittenBlocks.

  /** Says, at the start, that these slots are in no volume's total. */
  public void setUncounted(BitSet slots) {
    for (long first = 0; first < slots.length(); first += slotsPerFile) {
      written(first).setUncounted(slots.get((int) first, (int) first + slotsPerFile));
    }
  }

  /** Asks the file system what the uncounted slots of a file take. Reads no data. */
  public void measure(int index) throws IOException {
    // The count replaces the file in which earlier releases counted trimmed blocks.
    Files.deleteIfExists(directory.resolve(name(index).replace("extents", "trimmed")));
    if (length(index) > 0 && opener.layer().length(path(index)) > 0) {
      try (FileLayer.ExtentFile extents = opener.layer().open(path(index))) {
        written((long) index * slotsPerFile).measure(extents);
      }
    }
  }

  /** Counts a slot, and returns the bytes that it takes; -1 if it is counted already. */
  public int count(long slot) {
    return written(slot).count(inFile(slot));
  }

  /** To be called for a slot that was just taken. */
  public void countAsEmpty(long slot) {
    written(slot).reset(inFile(slot));
  }

  public int writtenBytes(long slot) {
    return written(slot).bytes(inFile(slot), 0, blocksTo(slotBytes));
  }

  /** See {@link WrittenBlocks#blocks}. */
  public BitSet writtenBlocks(long slot) {
    return written(slot).blocks(inFile(slot));
  }

  /** How many more bytes a write would take. */
  public int unwrittenBytes(long slot, int offset, int length) throws IOException {
    int from = offset / BLOCK_BYTES;
    int to = blocksTo(offset + length);
    return fileOf(slot).hasData(position(slot) + offset, length)
        ? 0
        : (to - from) * BLOCK_BYTES - written(slot).bytes(inFile(slot), from, to);
  }

  /** After a kill, for a block of an uncounted slot whose bit may have been only in memory. */
  public void restoreWrittenBlock(long slot, int offset) throws IOException {
    if (fileOf(slot).hasData(position(slot) + offset, BLOCK_BYTES)) {
      noteWritten(slot, offset, BLOCK_BYTES, true);
    }
  }

  /** Saves what logged writes have left in a file besides their data, before their records go. */
  public void syncLoggedWrites(int fileIndex) throws IOException {
    written((long) fileIndex * slotsPerFile).save();
    file(fileIndex).upkeep().syncUnmarkedChecksums();
  }

  public void syncWrittenBlocks() throws IOException {
    for (WrittenBlocks blocks : written.values()) {
      blocks.sync();
    }
  }

  /** Whether some couldn't be kept, so that the next start can't go by them. */
  public boolean hasLostWrittenBlocks() {
    return written.values().stream().anyMatch(WrittenBlocks::hasFailed);
  }

  /** Without holes a slot counts whole, as it keeps the blocks of its former owners. */
  private int noteWritten(long slot, int offset, int length, boolean isLogged) {
    int from = hasHoles ? offset / BLOCK_BYTES : 0;
    int to = blocksTo(hasHoles ? offset + length : slotBytes);
    return isLogged
        ? written(slot).setLater(inFile(slot), from, to)
        : written(slot).set(inFile(slot), from, to, true);
  }

  private int notePunched(long slot, int offset, int length) {
    return written(slot)
        .set(inFile(slot), blocksTo(offset), (offset + length) / BLOCK_BYTES, false);
  }

  private static int blocksTo(int offset) {
    return (offset + BLOCK_BYTES - 1) / BLOCK_BYTES;
  }

  private int inFile(long slot) {
    return (int) (slot % slotsPerFile);
  }

  private WrittenBlocks written(long slot) {
    return written.computeIfAbsent(
        fileIndexOf(slot),
        index ->
            new WrittenBlocks(
                opener.layer(),
                directory.resolve(name(index).replace("extents", "written")),
                slotBytes));
  }

  // ---- Files.

  /** By their index. All files with known damage are among them. */
  public Map<Integer, ChecksummedFile> openFiles() {
    Map<Integer, ChecksummedFile> open = new LinkedHashMap<>();
    for (int index = 0; index < openLimit; index++) {
      ChecksummedFile file = files.get(index);
      if (file != null) {
        open.put(index, file);
      }
    }
    return open;
  }

  public int fileIndexOf(long slot) {
    return (int) (slot / slotsPerFile);
  }

  /** Makes a file durable; returns how long it is at least from then on. */
  public long sync(int fileIndex) throws IOException {
    ChecksummedFile file = file(fileIndex);
    long length = file.size();
    requireNonNull(dirtyRegions.get(fileIndex)).clear();
    file.sync();
    return length;
  }

  /** Makes a run of slots within one file durable, if possible without the other slots. */
  public void syncSlots(long first, long last) throws IOException {
    fileOf(first).sync(position(first), (last - first + 1) * slotBytes);
  }

  /** Makes all open files durable; returns the length of each. */
  public synchronized Map<String, Long> syncAll() throws IOException {
    Map<String, Long> lengths = new LinkedHashMap<>();
    for (int i = 0; i < openLimit; i++) {
      ChecksummedFile file = files.get(i);
      if (file != null) {
        file.sync();
        lengths.put(name(i), file.size());
      }
    }
    return lengths;
  }

  public Path path(int fileIndex) {
    return directory.resolve(name(fileIndex));
  }

  public String name(int fileIndex) {
    return "extents-" + slotBytes / 1024 + "k-" + fileIndex;
  }

  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    for (WrittenBlocks blocks : written.values()) {
      blocks.close();
    }
    for (int i = 0; i < openLimit; i++) {
      ChecksummedFile file = files.remove(i);
      if (file != null) {
        file.close();
      }
    }
  }

  private long position(long slot) {
    return slot % slotsPerFile * slotBytes;
  }

  private ChecksummedFile fileOf(long slot) throws IOException {
    return file(fileIndexOf(slot));
  }

  /** Opens it if need be. */
  public ChecksummedFile file(int index) throws IOException {
    ChecksummedFile file = files.get(index);
    return file != null ? file : open(index);
  }

  private synchronized ChecksummedFile open(int index) throws IOException {
    ChecksummedFile file = files.get(index);
    if (file == null) {
      // Work may outlast a store's close, and its slot may have another owner by then.
      if (isClosed) {
        throw new IOException(path(index) + " can't be opened, since its store is closed");
      }
      // Opening would make a new file and drop the checksums, so that lost data read as zeros.
      if (length(index) > 0 && opener.inspect(path(index)).length() == 0) {
        throw new IOException(
            path(index) + " was removed or emptied while the server ran; put it back");
      }
      file = opener.open(path(index), spans -> noteFailedSync(index, spans));
      // On a full disk it is too late to ask.
      hasHoles = hasHoles && file.canPunch();
      openLimit = Math.max(openLimit, index + 1);
      dirtyRegions.put(index, writeback.add(file));
      files.put(index, file);
    }
    return file;
  }
}
