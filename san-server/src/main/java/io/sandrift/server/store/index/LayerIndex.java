package io.sandrift.server.store.index;

import io.sandrift.server.store.layer.Layer;
import io.sandrift.server.store.layer.LayerCodec;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.UnitLayers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Reads and writes the records of one volume's snapshot layers in the {@link ExtentIndex}. Safe for
 * all threads.
 *
 * <p>Reads include the records that the {@link IndexWriter} has deferred.
 */
public final class LayerIndex {

  /** A scan releases the database after about this many records. */
  private static final int RECORDS_AT_ONCE = 4096;

  /** A unit's records, which are decoded only when they matter. */
  public record Records(long unit, List<LayerKey> keys, List<byte[]> values) {
    Records(long unit) {
      this(unit, new ArrayList<>(), new ArrayList<>());
    }

    private void put(Layer layer) {
      int at = Collections.binarySearch(keys, layer.key());
      if (at >= 0) {
        values.set(at, LayerCodec.encode(layer));
      } else {
        keys.add(-at - 1, layer.key());
        values.add(-at - 1, LayerCodec.encode(layer));
      }
    }

    public List<Layer> decode(int grains) {
      List<Layer> layers = new ArrayList<>(keys.size());
      for (int i = 0; i < keys.size(); i++) {
        layers.add(LayerCodec.decode(keys.get(i), values.get(i), grains));
      }
      return layers;
    }
  }

  public interface Visitor {
    void visit(Records records) throws RocksDBException;
  }

  private interface Source {
    List<Records> from(long unit) throws RocksDBException;
  }

  private final IndexDatabase database;
  private final IndexWriter writer;
  private final VolumeSummary volume;

  LayerIndex(IndexDatabase database, IndexWriter writer, VolumeSummary volume) {
    this.database = database;
    this.writer = writer;
    this.volume = volume;
  }

  public List<Layer> read(long unit, int grains) throws RocksDBException {
    List<Records> found = database.read(entries -> readSome(entries, unit, unit + 1, any -> true));
    return found.isEmpty() ? List.of() : found.get(0).decode(grains);
  }

  /** The first unit of a range that has records, or -1. */
  public long nextUnit(long from, long end) throws RocksDBException {
    // In this order, a record that moves to RocksDB meanwhile is found in at least one place.
    Long deferred = writer.deferred(volume, from, end).ceilingKey(from);
    long next =
        database.read(entries -> nextStored(entries, from, deferred == null ? end : deferred));
    return next == end ? -1 : next;
  }

  private long nextStored(RocksDB entries, long from, long end) throws RocksDBException {
    try (Slice bound = new Slice(key(end, LayerKey.BASE));
        ReadOptions options = new ReadOptions().setIterateUpperBound(bound).setFillCache(false);
        RocksIterator records = entries.newIterator(options)) {
      records.seek(key(from, LayerKey.BASE));
      records.status();
      return records.isValid() ? IndexKeys.unitOf(ByteBuffer.wrap(records.key())) : end;
    }
  }

  /** Visits the units that have records, in order; each as it was at one moment. */
  public void scan(long first, long end, Visitor visitor) throws RocksDBException {
    scan(first, end, any -> true, visitor);
  }

  /** The same for some of the units. */
  public void scan(long first, long end, LongPredicate wanted, Visitor visitor)
      throws RocksDBException {
    visitAll(
        first, unit -> database.read(entries -> readSome(entries, unit, end, wanted)), visitor);
  }

  /** The same for all units, while the store is being opened. */
  void inspect(RocksDB entries, Visitor visitor) throws RocksDBException {
    visitAll(0, unit -> readSome(entries, unit, -1L, any -> true), visitor);
  }

  private static void visitAll(long first, Source source, Visitor visitor) throws RocksDBException {
    for (List<Records> some = source.from(first);
        !some.isEmpty();
        some = source.from(some.get(some.size() - 1).unit + 1)) {
      for (Records records : some) {
        visitor.visit(records);
      }
    }
  }

  private List<Records> readSome(RocksDB entries, long first, long end, LongPredicate wanted)
      throws RocksDBException {
    try (Slice bound = new Slice(key(end, LayerKey.BASE));
        ReadOptions options =
            new ReadOptions()
                .setIterateUpperBound(bound)
                .setFillCache(IndexKeys.isLookup(first, end))) {
      while (true) {
        long drains = writer.drains();
        NavigableMap<Long, Layer> deferred = writer.deferred(volume, first, end);
        try (RocksIterator records = entries.newIterator(options)) {
          if (deferred.isEmpty() || writer.drains() == drains) {
            List<Records> stored = readStored(records, first, end, wanted);
            long reached =
                records.isValid() ? IndexKeys.unitOf(ByteBuffer.wrap(records.key())) : end;
            deferred.keySet().removeIf(unit -> unit >= reached || !wanted.test(unit));
            return deferred.isEmpty() ? stored : merge(stored, deferred);
          }
        }
      }
    }
  }

  private static List<Records> merge(List<Records> stored, Map<Long, Layer> deferred) {
    Map<Long, Records> all = new TreeMap<>();
    stored.forEach(records -> all.put(records.unit, records));
    deferred.forEach((unit, layer) -> all.computeIfAbsent(unit, Records::new).put(layer));
    return List.copyOf(all.values());
  }

  private List<Records> readStored(
      RocksIterator records, long first, long end, LongPredicate wanted) throws RocksDBException {
    List<Records> found = new ArrayList<>();
    Records last = null;
    int count = 0;
    records.seek(key(first, LayerKey.BASE));
    while (records.isValid()) {
      ByteBuffer key = ByteBuffer.wrap(records.key());
      if (key.limit() != IndexKeys.LAYER_KEY_BYTES) {
        throw new RocksDBException("a layer's key has " + key.limit() + " bytes");
      }
      long unit = IndexKeys.unitOf(key);
      if (last == null || last.unit != unit) {
        if (count >= RECORDS_AT_ONCE) {
          break;
        }
        if (!wanted.test(unit)) {
          skip(records, unit, end, wanted);
          continue;
        }
        last = new Records(unit);
        found.add(last);
      }
      last.keys.add(IndexKeys.layerOf(key));
      last.values.add(records.value());
      count++;
      records.next();
    }
    records.status();
    return found;
  }

  /** Moves on from a unit that isn't wanted; a seek pays only for a longer way. */
  private void skip(RocksIterator records, long unit, long end, LongPredicate wanted) {
    long next = volume.units().next(unit + 1);
    while (next >= 0 && next < end && !wanted.test(next)) {
      next = volume.units().next(next + 1);
    }
    next = next < 0 ? end : next;
    if (next - unit > 2) {
      records.seek(key(next, LayerKey.BASE));
    } else {
      records.next();
    }
  }

  /**
   * Changes a unit's layers, all at once.
   *
   * @param newMainExtent the slot that the unit gets with them, or {@link UnitMap#NONE}
   * @param released the slots that the unit's layers no longer name
   */
  public void write(
      long unit, List<Layer> layers, long newMainExtent, List<Integer> released, long synced)
      throws RocksDBException {
    writer.write(
        volume,
        unit,
        batch -> {
          if (newMainExtent != UnitMap.NONE) {
            batch.putExtent(volume, unit, newMainExtent);
          }
          for (Layer layer : layers) {
            if (layer.needsRecord(synced)) {
              batch.putLayer(volume, unit, layer);
            } else {
              batch.deleteLayer(volume, unit, layer.key());
            }
          }
          released.forEach(slot -> batch.release(volume, slot));
        });
  }

  /** After a power cut. The index must be synced before any slot is cleared. */
  public void dropPending(long synced) throws RocksDBException {
    scan(
        0,
        Long.MAX_VALUE,
        records -> {
          List<Layer> layers = records.decode(volume.grains());
          layers.removeIf(layer -> layer.generation() <= synced);
          if (!layers.isEmpty()) {
            Set<Integer> released = slotsOf(layers);
            layers.replaceAll(layer -> layer.withoutPending(synced));
            released.removeAll(slotsOf(layers));
            write(records.unit(), layers, UnitMap.NONE, List.copyOf(released), synced);
          }
        });
  }

  private Set<Integer> slotsOf(List<Layer> layers) {
    return new UnitLayers(volume.grains(), layers)
        .ownSlots()
        .boxed()
        .collect(Collectors.toCollection(HashSet::new));
  }

  void putSynced(long generation) throws RocksDBException {
    put(IndexKeys.of(IndexKeys.GENERATION, volume.id()), IndexKeys.value(generation));
  }

  /** The number of the newest point whose checksums are durable; 0 if there is none. */
  public long readSeal() throws RocksDBException {
    return database.read(
        entries -> {
          byte[] value = entries.get(IndexKeys.of(IndexKeys.SEAL, volume.id()));
          return value == null || value.length != Long.BYTES ? 0 : ByteBuffer.wrap(value).getLong();
        });
  }

  public void putSeal(long number) throws RocksDBException {
    put(IndexKeys.of(IndexKeys.SEAL, volume.id()), IndexKeys.value(number));
  }

  public void put(byte[] key, byte[] value) throws RocksDBException {
    database.change((entries, unsynced) -> entries.put(unsynced, key, value));
  }

  public byte[] key(long unit, LayerKey layer) {
    return IndexKeys.layer(volume.id(), unit, layer);
  }
}
