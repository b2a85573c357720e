package io.sandrift.server.store;

import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.file.Zeros;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.ResolvedUnit;
import io.sandrift.server.store.layer.UnitLayers;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.text.Hashes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Digests one unit for a comparison with another store. Used by one thread, which holds its lock.
 */
final class UnitDigests {
  private static final int BLOCKS_PER_GRAIN = BlockMasks.GRAIN_BYTES / BlockMasks.BYTES;

  /** Hosts' writes wait while a unit is read, so the data of only so many views are. */
  private static final int MOST_VIEWS_READ = 16;

  /** A block of the unit, in one of its slots. */
  private record Place(int slot, int offset) {}

  private final UnitRecords records;
  private final long unit;
  private final MessageDigest sha = Hashes.sha256();

  UnitDigests(UnitRecords records, long unit) {
    this.records = records;
    this.unit = unit;
  }

  /**
   * Reads the data, and gives four words for each grain. Returns null if the history of one has
   * several parts.
   */
  @Nullable List<Long> ofHistory(int first, int end) throws IOException, RocksDBException {
    List<Long> words = new ArrayList<>();
    for (HistoryPart.Place from = HistoryPart.Place.startOf(first); from != null; ) {
      HistoryPart part = new HistoryReader(records, unit, from, end).readPart();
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
   * One word for each grain, or 0 if it has a damaged or doubted block. It goes by views and not by
   * layers, since each store merges layers in its own time.
   *
   * @param readsData whether the data of the volumes and the newest snapshots are read; elsewhere
   *     checksums stand for the blocks, and miss some differences
   * @return null if a view isn't known
   */
  @Nullable List<Long> ofViews(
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
            .limit(readsData ? MOST_VIEWS_READ : 0)
            .collect(Collectors.toSet());
    List<Long> words = new ArrayList<>();
    for (int grain = 0; grain < records.grains(); grain++) {
      prefetch(grain, read);
    }
    for (int grain = 0; grain < records.grains(); grain++) {
      words.add(ofGrain(grain, maps, read));
    }
    return words;
  }

  /** Asks for all slots at once, since each would otherwise take a turn at a busy disk. */
  private void prefetch(int grain, Set<ResolvedUnit> maps) throws IOException {
    Set<Integer> slots = new HashSet<>();
    for (ResolvedUnit map : maps) {
      for (int at = 0; at < BlockMasks.GRAIN_BYTES; at += BlockMasks.BYTES) {
        slots.add(map.slotAt(grain * BlockMasks.GRAIN_BYTES + at));
      }
    }
    for (int slot : slots) {
      records.slots().prefetch(records.mainExtent(unit), slot, grain, BlockMasks.ALL);
    }
  }

  private long ofGrain(int grain, List<ResolvedUnit> maps, Set<ResolvedUnit> read)
      throws IOException {
    Map<Place, byte[]> hashes = new HashMap<>();
    Map<Place, byte[]> checksums = new HashMap<>();
    MessageDigest all = Hashes.sha256();
    for (ResolvedUnit map : maps) {
      boolean readsData = read.contains(map);
      Map<Place, byte[]> known = readsData ? hashes : checksums;
      for (int block = 0; block < BLOCKS_PER_GRAIN; block++) {
        int offset = grain * BlockMasks.GRAIN_BYTES + block * BlockMasks.BYTES;
        Place place = new Place(map.slotAt(offset), offset);
        byte[] hash = known.get(place);
        if (hash == null) {
          hash = readsData ? hashOf(place) : checksumOf(place);
        }
        if (hash == null) {
          return 0;
        }
        known.put(place, hash);
        all.update(hash);
      }
    }
    return ByteBuffer.wrap(all.digest()).getLong() | 1;
  }

  private byte @Nullable [] checksumOf(Place place) throws IOException {
    long sum = records.slots().checksum(records.mainExtent(unit), place.slot(), place.offset());
    return BlockChecksum.isFlawed(sum)
        ? null
        : ByteBuffer.allocate(Integer.BYTES).putInt((int) sum).array();
  }

  private byte @Nullable [] hashOf(Place place) throws IOException {
    ByteBuffer block = ByteBuffer.allocate(BlockMasks.BYTES);
    if (records.slots().rescue(records.mainExtent(unit), place.slot(), place.offset(), block)
        != null) {
      return null;
    }
    return block.clear().equals(Zeros.buffer(BlockMasks.BYTES))
        ? new byte[sha.getDigestLength()]
        : sha.digest(block.array());
  }
}
