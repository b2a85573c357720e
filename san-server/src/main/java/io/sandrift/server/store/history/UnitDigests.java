package io.sandrift.server.store.history;

import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.file.Zeros;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.layer.ResolvedUnit;
import io.sandrift.server.store.layer.UnitLayers;
import io.sandrift.server.store.unit.UnitRecords;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.text.Hashes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Computes a hash for each grain (64 KiB range) of one stripe unit, so that the stripe unit can be
 * compared with its replica in another store. Used by one thread, which holds the stripe unit's
 * lock.
 */
public final class UnitDigests {
  private static final int BLOCKS_PER_GRAIN = BlockMasks.GRAIN_BYTES / BlockMasks.BYTES;

  /** Hosts' writes wait while a unit is read, so the data of only so many views are. */
  private static final int MAX_VIEWS_READ = 16;

  private final UnitRecords records;
  private final long unit;
  private final MessageDigest sha = Hashes.sha256();

  public UnitDigests(UnitRecords records, long unit) {
    this.records = records;
    this.unit = unit;
  }

  /**
   * Reads the data, and gives four words for each grain. Returns null if the history of one has
   * several parts.
   */
  public @Nullable List<Long> ofHistory(int first, int end) throws IOException, RocksDBException {
    List<Long> words = new ArrayList<>();
    for (HistoryPart.Place from = HistoryPart.Place.startOf(first); from != null; ) {
      HistoryPart part = new HistoryReader(records, unit, from, end, ReadSource.DISK).readPart();
      try {
        if (part.isUnfinished()) {
          return null;
        }
        for (GrainHistory grain : part.grains()) {
          sha.update(grain.bytes().nioBuffer());
          for (ByteBuffer hash = ByteBuffer.wrap(sha.digest()); hash.hasRemaining(); ) {
            words.add(hash.getLong());
          }
        }
        from = part.nextBefore(end);
      } finally {
        part.release();
      }
    }
    return words;
  }

  /**
   * One word for each grain, or 0 if it has a damaged or unverified block. It goes by views and not
   * by layers, since each store merges layers in its own time.
   *
   * @param readsData whether the data of the volumes and the newest snapshots are read from the
   *     disk; checksums stand for all other blocks
   * @return null if a view isn't known
   */
  public @Nullable List<Long> ofViews(
      List<Long> numbers, LongFunction<@Nullable View> views, boolean readsData)
      throws IOException, RocksDBException {
    UnitLayers layers = records.layers(unit);
    List<ResolvedUnit> maps = new ArrayList<>();
    for (long number : numbers) {
      View view = views.apply(number);
      if (view == null) {
        return null;
      }
      maps.add(ResolvedUnit.of(layers, view));
    }
    Set<ResolvedUnit> read =
        maps.stream()
            .sorted(Comparator.comparingLong(map -> -map.view().to()))
            .limit(readsData ? MAX_VIEWS_READ : 0)
            .collect(Collectors.toSet());
    List<Long> words = new ArrayList<>();
    try (UnitReader reader = new UnitReader(records, unit, ReadSource.DISK, records.unitBytes())) {
      for (int grain = 0; grain < records.grains(); grain++) {
        words.add(ofGrain(reader, grain, maps, read));
      }
    }
    return words;
  }

  private long ofGrain(
      UnitReader reader, int grain, List<ResolvedUnit> maps, Set<ResolvedUnit> read)
      throws IOException {
    Map<Integer, SlotGrain> slots = new HashMap<>();
    MessageDigest all = Hashes.sha256();
    for (ResolvedUnit map : maps) {
      boolean readsData = read.contains(map);
      for (int block = 0; block < BLOCKS_PER_GRAIN; block++) {
        int slot = map.slotAt(grain * BlockMasks.GRAIN_BYTES + block * BlockMasks.BYTES);
        SlotGrain its = slots.computeIfAbsent(slot, first -> new SlotGrain(reader, slot, grain));
        byte[] hash = readsData ? its.hashOf(block) : its.checksumOf(block);
        if (hash == null) {
          return 0;
        }
        all.update(hash);
      }
    }
    return ByteBuffer.wrap(all.digest()).getLong() | 1;
  }

  /** What one slot has of one grain. Its methods give null for a damaged or unverified block. */
  private final class SlotGrain {

    private final UnitReader reader;
    private final int slot;
    private final int grain;
    private final Map<Integer, byte[]> hashes = new HashMap<>();
    private long @Nullable [] stored;
    private @Nullable ByteBuffer data;
    private long @Nullable [] flaws;

    SlotGrain(UnitReader reader, int slot, int grain) {
      this.reader = reader;
      this.slot = slot;
      this.grain = grain;
    }

    byte @Nullable [] checksumOf(int block) throws IOException {
      if (stored == null) {
        stored = records.slots().storedChecksums(records.mainExtent(unit), slot, grain);
      }
      OptionalInt known = BlockChecksum.digestFrom(stored[block]);
      if (known.isPresent()) {
        return bytesOf(known.getAsInt());
      }
      ByteBuffer bytes = BlockChecksum.isDamaged(stored[block]) ? null : read(block);
      return bytes == null ? null : bytesOf(BlockChecksum.digestOf(bytes));
    }

    private static byte[] bytesOf(int sum) {
      return ByteBuffer.allocate(Integer.BYTES).putInt(sum).array();
    }

    byte @Nullable [] hashOf(int block) throws IOException {
      ByteBuffer bytes = hashes.containsKey(block) ? null : read(block);
      if (bytes != null && bytes.equals(Zeros.buffer(BlockMasks.BYTES))) {
        hashes.put(block, new byte[sha.getDigestLength()]);
      } else if (bytes != null) {
        sha.update(bytes);
        hashes.put(block, sha.digest());
      }
      return hashes.get(block);
    }

    private @Nullable ByteBuffer read(int block) throws IOException {
      if (slot == Patch.NO_SLOT) {
        return Zeros.buffer(BlockMasks.BYTES);
      }
      if (data == null) {
        ByteBuffer bytes = ByteBuffer.allocate(BlockMasks.GRAIN_BYTES);
        flaws = reader.read(slot, grain * BlockMasks.GRAIN_BYTES, bytes);
        data = bytes;
      }
      return flaws != null && BlockChecksum.isFlawed(flaws[block])
          ? null
          : data.slice(block * BlockMasks.BYTES, BlockMasks.BYTES);
    }
  }
}
