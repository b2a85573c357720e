package io.sandrift.server.replication.ledger;

import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.health.DiskWaits;
import io.sandrift.server.store.log.LogRecord;
import io.sandrift.server.store.logged.StoreLog;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the replication metadata of one disk durably: each replica's record, its resync bitmap,
 * and each volume's clean flag. After a crash, they show which replicas may lack writes, and which
 * grains must be resynced.
 *
 * <p>Any thread may call it except the ledger's own: a callback given to a {@link ReplicaMetadata}
 * must not call a blocking method here.
 */
public final class ReplicaMetadataStore implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaMetadataStore.class);

  private final Path directory;
  private final ReplicaMetadataFiles tables;
  private final ReplicaMetadataWriter writer;
  private final Map<VolumeId, LineageMetadata> volumes;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  /**
   * The store that a ledger describes.
   *
   * @param id the store's id; rows written under another id are ignored
   * @param volumes the volumes in the store at startup; the ledgers of others are dropped
   * @param isHealthy false from the store's first failed sync on
   * @param hasLostWrites whether unsynced writes of an earlier run may be lost
   * @param syncs counts the commits as waits for the store's disk, since writes wait for them
   */
  public record Store(
      String id,
      Set<VolumeId> volumes,
      BooleanSupplier isHealthy,
      boolean hasLostWrites,
      DiskWaits.Wait syncs) {}

  private ReplicaMetadataStore(
      Path directory,
      ReplicaMetadataFiles tables,
      ReplicaMetadataWriter writer,
      Map<VolumeId, LineageMetadata> volumes) {
    this.directory = directory;
    this.tables = tables;
    this.writer = writer;
    this.volumes = new ConcurrentHashMap<>(volumes);
  }

  /**
   * Whether the last run has noted a failed sync here. A failing disk may have saved this note, and
   * not the store's. So the store must know it before it recovers.
   */
  public static boolean hasNotedFailedSync(FileLayer layer, Path directory, String storeId)
      throws IOException {
    try (ReplicaMetadataFiles tables = ReplicaMetadataFiles.open(layer, directory, storeId)) {
      RunRow last = tables.readLastRun();
      return last != null && last.state() == RunRow.State.SYNC_FAILED;
    }
  }

  /**
   * Opens the ledger in a directory, or makes one; before anything is written to the store.
   *
   * @param cacheId changes when unsynced grain marks may be lost; empty if that is unknown
   * @throws IOException if the disk fails, or a newer version wrote it
   */
  public static ReplicaMetadataStore open(
      FileLayer layer, Path directory, Store store, String cacheId) throws IOException {
    ReplicaMetadataFiles tables = ReplicaMetadataFiles.open(layer, directory, store.id());
    try {
      RunRow run = RunRow.running(cacheId);
      ReplicaMetadataWriter writer = new ReplicaMetadataWriter(tables, run.boot(), store);
      Map<VolumeId, LineageMetadata> volumes =
          new ReplicaMetadataRecovery(tables, writer, store).run(run);
      ReplicaMetadataStore ledger = new ReplicaMetadataStore(directory, tables, writer, volumes);
      writer.start(ledger::releaseIdleRegions);
      return ledger;
    } catch (IOException | RuntimeException e) {
      try (tables) {
        throw e;
      }
    }
  }

  /**
   * A volume's ledger: the same object until it is deleted. It takes no space before something is
   * saved or marked. Blocks only to finish a deletion of the same volume.
   *
   * @throws UncheckedIOException if that fails, or the ledger is closed
   */
  public LineageMetadata volume(VolumeId id, int partitions) {
    LineageMetadata known = volumes.get(id);
    if (known != null && known.isRetired()) {
      erase(id, known);
    }
    LineageMetadata volume = volumes.computeIfAbsent(id, key -> new LineageMetadata(key, writer));
    if (isClosed.get()) {
      throw new UncheckedIOException(new IOException("the ledger is closed"));
    }
    volume.setPartitions(partitions);
    return volume;
  }

  /** A volume's ledger, if it has one. Never blocks. */
  public Optional<LineageMetadata> find(VolumeId id) {
    return Optional.ofNullable(volumes.get(id));
  }

  /**
   * Shrinks the memory of a volume that was closed. Its partitions' ledgers have to be asked for
   * again. Blocks.
   */
  public void pack(VolumeId id) {
    LineageMetadata volume = volumes.get(id);
    if (volume != null) {
      volume.release();
      try {
        writer.call(() -> volume.pack(tables));
      } catch (IOException e) {
        LOG.warn("the ledger of volume {} keeps rows that it doesn't need: {}", id, e.getMessage());
      }
    }
  }

  /**
   * Erases a volume's records and marks durably, if it has any. Blocks. Its partitions' ledgers
   * then act as on a failed disk: no save ends, and no mark becomes durable.
   *
   * @throws UncheckedIOException if the disk fails; it may be called again
   */
  public void delete(VolumeId id) {
    LineageMetadata volume = volumes.get(id);
    if (volume != null) {
      erase(id, volume);
    }
  }

  /** The marks as the disk's write log sees them. */
  public StoreLog.Marks loggedMarks() {
    return new StoreLog.Marks() {
      @Override
      public void restore(VolumeId lineage, LogRecord.Grains grains) {
        volumes
            .computeIfAbsent(lineage, key -> new LineageMetadata(key, writer))
            .stored(grains.partition())
            .mark(
                grains.first(),
                grains.count(),
                (first, count) -> false,
                ReplicaMetadata.Writer.LOGGED);
      }

      @Override
      public void save() throws IOException {
        writer.saveMarks();
      }
    };
  }

  /** How many writes and copies of this run needed a sync of their marks. */
  public long markWaits() {
    return writer.budget().waits();
  }

  void releaseIdleRegions() {
    if (writer.budget().regions() < ResyncMarkBudget.SPARE_REGIONS) {
      return; // nobody lacks them
    }
    for (LineageMetadata volume : volumes.values()) {
      volume.unpacked().forEach(partition -> partition.marked().releaseIfIdle());
    }
  }

  /** False while something can't be written, on a disk that has failed or is full. */
  public boolean isHealthy() {
    return writer.isHealthy();
  }

  /**
   * Closes once the store has closed. If both were healthy, the next start trusts records and grain
   * marks, in whichever boot.
   */
  public void closeAfterStore() {
    closeWith(writer::noteClosedInOrder);
  }

  /** Closes without recording a clean shutdown, so the next start treats it as a crash. */
  @Override
  public void close() {
    closeWith(() -> {});
  }

  private void erase(VolumeId id, LineageMetadata volume) {
    try {
      writer.call(
          () -> {
            volume.erase(tables);
            volumes.remove(id, volume);
          });
    } catch (IOException e) {
      throw new UncheckedIOException(
          "volume "
              + id
              + " can't be erased from the ledger in "
              + directory
              + ": "
              + e.getMessage(),
          e);
    }
  }

  private void closeWith(ReplicaMetadataWriter.Task last) {
    if (isClosed.getAndSet(true)) {
      return;
    }
    try {
      writer.call(
          () -> {
            try (tables) {
              writer.stop();
              volumes.values().forEach(LineageMetadata::retire);
              last.run();
            }
          });
    } catch (IOException e) {
      LOG.error("the ledger in {} could not be closed in order; check its disk", directory, e);
    }
  }
}
