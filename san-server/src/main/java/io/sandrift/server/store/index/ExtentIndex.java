package io.sandrift.server.store.index;

import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The persistent index of a store, in RocksDB: it maps each volume's stripe units to their slots
 * and snapshot layers. Safe for all threads.
 *
 * <p>{@link IndexKeys} lists its records.
 *
 * <p>When a call returns, its change has been written to a log file, so it survives a crash of the
 * process. {@link #sync} makes it survive a power cut.
 *
 * <p>See docs/decisions/0001-extents-in-flat-files-map-in-rocksdb.md.
 */
public final class ExtentIndex implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ExtentIndex.class);

  /**
   * A pseudo-file whose entry shows that the checksums are up to date. Versions without checksums
   * find the file missing, and durably delete the entry at startup, before they write anything.
   */
  private static final String CHECKSUMS_VALID = "lock";

  /** The same for the summary. The entry's value is the summary's format. */
  private static final String SUMMARY_KEPT = "store.json";

  private static final long SUMMARY_FORMAT = 1;

  /** An index up to this size is counted at every start, which takes a tenth of a second. */
  private static final long SMALL_BYTES = 1 << 20;

  private final IndexDatabase database;

  // Set while the store is being opened.
  private IndexSummary summary = new IndexSummary();
  private IndexWriter writer;
  private boolean isSummaryStored;

  /** The files' entries. */
  private final Map<String, Long> lengths = new ConcurrentHashMap<>();

  private volatile boolean areChecksumsValid;

  /** To be loaded, if there is one already, and then begun. */
  public ExtentIndex(IndexDatabase database) {
    this.database = database;
    this.writer = new IndexWriter(database, summary);
  }

  /**
   * Verifies all checksums and reads the summary. Changes nothing.
   *
   * @return the last synced generation of each volume that has one
   * @throws IllegalArgumentException if records are damaged
   */
  public Map<VolumeId, Long> load() throws StoreException {
    Map<VolumeId, Long> generations = new HashMap<>();
    database.inspect(
        entries -> {
          IndexKeys.each(
              entries,
              IndexKeys.GENERATION,
              (key, value) -> generations.put(IndexKeys.volumeOf(key), value.getLong()));
          IndexKeys.each(
              entries,
              IndexKeys.FILE,
              (key, value) -> lengths.put(IndexKeys.fileOf(key), value.getLong()));
          areChecksumsValid = lengths.remove(CHECKSUMS_VALID) != null;
          isSummaryStored = Objects.equals(lengths.remove(SUMMARY_KEPT), SUMMARY_FORMAT);
          summary = summarize(entries);
          writer = new IndexWriter(database, summary);
        });
    return generations;
  }

  private IndexSummary summarize(RocksDB entries) throws RocksDBException {
    if (!isSummaryStored) {
      LOG.info(
          "Another version has used this store. Its index is read once in full, about a second for each TiB");
      return SummaryBuilder.of(entries, this::layersOf);
    }
    IndexSummary stored = IndexSummary.read(entries);
    if (entries.getLongProperty("rocksdb.live-sst-files-size")
                + entries.getLongProperty("rocksdb.cur-size-all-mem-tables")
            <= SMALL_BYTES
        && !stored.agreesWith(SummaryBuilder.of(entries, this::layersOf))) {
      throw new IllegalArgumentException("the records of its index don't match their summary");
    }
    return stored;
  }

  public IndexSummary summary() {
    return summary;
  }

  public IndexWriter writer() {
    return writer;
  }

  /** How long each file was when it was last synced. */
  public Map<String, Long> fileLengths() {
    return Collections.unmodifiableMap(lengths);
  }

  /** Stores a summary that was made at this start. To be called before any other change. */
  public void keepSummary() throws RocksDBException {
    if (!isSummaryStored) {
      try (WriteBatch batch = new WriteBatch()) {
        summary.writeTo(batch);
        batch.put(IndexKeys.file(SUMMARY_KEPT), IndexKeys.value(SUMMARY_FORMAT));
        database.change((entries, unsynced) -> entries.write(unsynced, batch));
      }
      isSummaryStored = true;
    }
  }

  /**
   * Whether no version without checksums has opened the store since {@link #noteChecksumsValid}.
   */
  public boolean areChecksumsValid() {
    return areChecksumsValid;
  }

  /** Notes durably that no checksum is outdated. */
  public void noteChecksumsValid() throws RocksDBException {
    if (!areChecksumsValid) {
      put(IndexKeys.file(CHECKSUMS_VALID), new byte[Long.BYTES]);
      sync();
      areChecksumsValid = true;
    }
  }

  /** Opens the index for changes. */
  public void begin() throws StoreException {
    database.begin();
  }

  /** Whether RocksDB slows writes down or holds them back now. */
  public boolean isStalled() {
    return database.isStalled();
  }

  /** See {@link IndexDatabase#holdSpare}. */
  public void holdSpare() {
    database.holdSpare();
  }

  public LayerIndex layersOf(VolumeSummary volume) {
    return new LayerIndex(database, writer, volume);
  }

  public VolumeSummary addVolume(VolumeId volume, int slotBytes) throws RocksDBException {
    put(IndexKeys.of(IndexKeys.VOLUME, volume), ByteBuffer.allocate(4).putInt(slotBytes).array());
    return summary.add(volume, slotBytes);
  }

  public void put(VolumeId id, long unit, long slot) throws RocksDBException {
    VolumeSummary volume = summary.volume(id);
    writer.write(volume, unit, batch -> batch.putExtent(volume, unit, slot));
  }

  /** Reads the slots of a range of units. */
  public void readExtents(VolumeId volume, long first, long end, UnitMap.Sink sink)
      throws RocksDBException {
    database.read(
        entries -> {
          IndexKeys.each(
              entries,
              IndexKeys.extent(volume, first),
              IndexKeys.extent(volume, end),
              IndexKeys.isLookup(first, end),
              (key, value) -> sink.put(IndexKeys.unitOf(key), value.getLong()));
          return sink;
        });
  }

  /** Reads the records of the compressed main extents in a range of slots. */
  public Map<Long, FramesRecord> readFrames(VolumeId volume, long first, long end)
      throws RocksDBException {
    return database.read(
        entries -> {
          Map<Long, FramesRecord> found = new HashMap<>();
          IndexKeys.each(
              entries,
              IndexKeys.frames(volume, first),
              IndexKeys.frames(volume, end),
              true,
              (key, value) -> found.put(IndexKeys.slotOf(key), FramesRecord.decode(value)));
          return found;
        });
  }

  /** Notes how long a file is; to be followed by {@link #sync}. */
  public void putFile(String name, long length) throws RocksDBException {
    put(IndexKeys.file(name), IndexKeys.value(length));
    lengths.put(name, length);
  }

  /**
   * Notes how long a file was when a sync of it began that has succeeded. The next sync of the
   * index makes that durable; a file that grows has got extents, so there is one soon.
   */
  public void fileSynced(String name, long length) {
    if (length > lengths.getOrDefault(name, 0L)) {
      try {
        putFile(name, length);
      } catch (RocksDBException e) {
        LOG.debug("the length of {} is noted at its next sync", name, e);
      }
    }
  }

  /** Lowers the files' noted lengths, durably, as the files are about to be cut off. */
  public void lowerLengths(ToLongFunction<String> maxBytes) throws RocksDBException {
    for (Map.Entry<String, Long> file : Map.copyOf(lengths).entrySet()) {
      long most = maxBytes.applyAsLong(file.getKey());
      if (most == 0) {
        byte[] key = IndexKeys.file(file.getKey());
        database.change((entries, unsynced) -> entries.delete(unsynced, key));
        lengths.remove(file.getKey());
      } else if (most < file.getValue()) {
        putFile(file.getKey(), most);
      }
    }
    sync();
  }

  /** Makes durable all that was changed before this call. */
  public void sync() throws RocksDBException {
    syncLog();
    database.recordSync();
  }

  /**
   * The same in one wait. Until {@link #recordSync} follows, a power cut can hide damage to the
   * log.
   */
  public void syncLog() throws RocksDBException {
    writer.drain();
    database.sync();
  }

  /**
   * Makes durable what reveals damage at a start: the last sync's number, and the files' lengths.
   */
  public void recordSync() throws RocksDBException {
    database.recordSync();
    database.syncUnnumbered();
  }

  public boolean hasUnrecordedSync() {
    return database.hasUnrecordedSync();
  }

  /** Moves what the log holds into a table, and begins a new log. For tests. */
  public void startNewLog() throws RocksDBException {
    database.change(
        (entries, unsynced) -> {
          try (FlushOptions options = new FlushOptions()) {
            entries.flush(options);
          }
        });
  }

  @Override
  public void close() {
    database.close();
  }

  private void put(byte[] key, byte[] value) throws RocksDBException {
    database.change((entries, unsynced) -> entries.put(unsynced, key, value));
  }
}
