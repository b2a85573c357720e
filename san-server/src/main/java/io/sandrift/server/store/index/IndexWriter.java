package io.sandrift.server.store.index;

import io.sandrift.server.store.file.Journal;
import io.sandrift.server.store.layer.Layer;
import io.sandrift.server.store.layer.LayerCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Changes extents and layers in the index, one batch at a time. Safe for all threads.
 *
 * <p>After a snapshot, each first write to a block changes a layer record. Such records are
 * <em>deferred</em>: they wait in memory and in a {@link Journal}, and go to RocksDB together. That
 * happens before a sync, before any other change of their unit, and when there are many. A start
 * after a kill replays the journal. A power cut loses it, but none of it was flushed.
 */
public final class IndexWriter {
  /** Keeps a batch to about a millisecond, since writes wait for it. */
  private static final int MAX_DEFERRED_UNITS = 512;

  public interface Edit {
    void apply(IndexBatch batch) throws RocksDBException;
  }

  private record Unit(VolumeSummary volume, long number) {}

  private final IndexDatabase database;
  private final IndexSummary summary;

  /** At most one layer for each unit. Changed under this. */
  private final Map<Unit, Layer> deferred = new ConcurrentHashMap<>();

  private final AtomicLong drains = new AtomicLong();

  /** Guarded by this. */
  private @Nullable Journal journal;

  IndexWriter(IndexDatabase database, IndexSummary summary) {
    this.database = database;
    this.summary = summary;
  }

  /** Changes one unit. */
  public synchronized void write(VolumeSummary volume, long unit, Edit edit)
      throws RocksDBException {
    if (deferred.containsKey(new Unit(volume, unit))) {
      drain();
    }
    commit(edit);
  }

  /** Changes any units. */
  public synchronized void write(Edit edit) throws RocksDBException {
    drain();
    commit(edit);
  }

  /** Puts a layer that keeps all its slots, in a unit that has a main extent. */
  public void defer(VolumeSummary volume, long number, Layer layer)
      throws IOException, RocksDBException {
    byte[] key = IndexKeys.layer(volume.id(), number, layer.key());
    byte[] value = LayerCodec.encode(layer);
    byte[] entry = ByteBuffer.allocate(key.length + value.length).put(key).put(value).array();
    Unit unit = new Unit(volume, number);
    synchronized (this) {
      // Readers skip a volume's layers until its summary says that it has some.
      if (journal == null || !volume.totals().hasLayers()) {
        write(batch -> batch.putLayer(volume, number, layer));
        return;
      }
      Layer before = deferred.get(unit);
      boolean fits =
          before == null ? deferred.size() < MAX_DEFERRED_UNITS : before.key().equals(layer.key());
      if (!fits || !journal.hasSpaceFor(entry)) {
        drain();
      }
      journal.append(entry);
      deferred.put(unit, layer);
    }
  }

  /** A copy of the deferred layers in a range, by unit. */
  NavigableMap<Long, Layer> deferred(VolumeSummary volume, long first, long end) {
    NavigableMap<Long, Layer> found = new TreeMap<>();
    if (end == first + 1) {
      found.computeIfAbsent(first, number -> deferred.get(new Unit(volume, number)));
    } else {
      deferred.forEach(
          (unit, layer) -> {
            if (unit.volume.equals(volume) && unit.number >= first && unit.number < end) {
              found.put(unit.number, layer);
            }
          });
    }
    return found;
  }

  /** While this stays the same, RocksDB has nothing newer than a deferred layer. */
  long drains() {
    return drains.get();
  }

  /** Hands the deferred layers to RocksDB. */
  synchronized void drain() throws RocksDBException {
    if (journal == null || deferred.isEmpty()) {
      return;
    }
    commit(
        batch -> {
          for (Map.Entry<Unit, Layer> layer : deferred.entrySet()) {
            batch.putLayer(layer.getKey().volume, layer.getKey().number, layer.getValue());
          }
        });
    try {
      journal.clear();
    } catch (IOException e) {
      throw new RocksDBException("the journal can't be cleared: " + e.getMessage());
    }
    deferred.clear();
    drains.incrementAndGet();
  }

  /** Applies the journal that a killed process has left. May be repeated. */
  public void replay(List<ByteBuffer> entries) throws RocksDBException {
    write(
        batch -> {
          for (ByteBuffer entry : entries) {
            VolumeSummary volume = summary.volume(IndexKeys.volumeOf(entry));
            byte[] value = new byte[entry.limit() - IndexKeys.LAYER_KEY_BYTES];
            entry.get(IndexKeys.LAYER_KEY_BYTES, value);
            batch.putLayer(
                volume,
                IndexKeys.unitOf(entry),
                LayerCodec.decode(IndexKeys.layerOf(entry), value, volume.grains()));
          }
        });
  }

  /**
   * @param empty where layers are deferred from now on; null for nowhere
   */
  public synchronized void useJournal(@Nullable Journal empty) throws RocksDBException {
    drain();
    journal = empty;
  }

  private void commit(Edit edit) throws RocksDBException {
    try (IndexBatch batch = new IndexBatch(summary)) {
      edit.apply(batch);
      batch.commit(database);
    }
  }
}
