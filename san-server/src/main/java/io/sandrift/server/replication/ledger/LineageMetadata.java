package io.sandrift.server.replication.ledger;

import io.sandrift.server.replication.protocol.LocationChoice;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Holds the replica metadata of one lineage (a volume with its snapshots and clones) on one disk.
 * These are its clean flag, which says whether all writes are synced, and a {@link ReplicaMetadata}
 * for each partition, created on demand. Thread-safe.
 */
public final class LineageMetadata {

  private final VolumeId id;
  private final ReplicaMetadataWriter writer;
  private final CleanFlag flag;

  /** The partitions that are in use, or have marks. Guarded by this. */
  private final Map<Integer, StoredPartition> partitions = new TreeMap<>();

  /** The records of all other partitions. */
  private final PackedRecords packed = new PackedRecords();

  private volatile int count;
  private volatile boolean isRetired;

  // Rows that the partitions have released, and that are yet to be erased. Owned by the
  // ledger's thread.
  private final List<Integer> recordRows = new ArrayList<>();
  private final ArrayList<Integer> regionRows = new ArrayList<>();
  private final List<Integer> flagRows = new ArrayList<>();

  LineageMetadata(VolumeId id, ReplicaMetadataWriter writer) {
    this.id = id;
    this.writer = writer;
    this.flag = writer.newFlag(id);
  }

  /**
   * The same object until the volume is {@linkplain ReplicaMetadataStore#pack packed}. Never waits
   * for the disk.
   */
  public ReplicaMetadata partition(int number) {
    return stored(Objects.checkIndex(number, count));
  }

  /** A partition's record, without the memory that {@link #partition} takes. */
  public synchronized ReplicaRecord record(int number) {
    StoredPartition partition = partitions.get(number);
    return partition == null ? packed.record(number) : partition.record();
  }

  /** A partition's move number on this disk; see {@link LocationChoice}. */
  public synchronized long move(int number) {
    StoredPartition partition = partitions.get(number);
    return partition == null ? packed.move(number) : partition.saved().move();
  }

  /** Completes once the move number is durable; not while the disk fails. */
  public CompletableFuture<?> saveMove(int number, long move) {
    CompletableFuture<Boolean> saved = new CompletableFuture<>();
    stored(Objects.checkIndex(number, count)).saved().saveMove(move, () -> saved.complete(true));
    return saved;
  }

  /** Whether a partition of a volume that isn't open has marks. */
  public synchronized boolean isMarked(int number) {
    return partitions.containsKey(number);
  }

  /** Whether all writes to its replicas are synced. Marking a grain ends that. */
  public boolean isClean() {
    return flag.isClean();
  }

  /** Notes that all writes to its replicas have ended, and were synced. Doesn't wait. */
  public void setClean() {
    flag.setClean();
  }

  /** Notes that a replica has writes which were made without marks. Doesn't wait. */
  public void setDirty() {
    flag.setDirty();
  }

  /** As {@link #setDirty}, and tells when that is durable; with false if the disk has failed. */
  public void whenDirty(Consumer<Boolean> then) {
    flag.whenDirty(then);
  }

  CleanFlag flag() {
    return flag;
  }

  /** For startup, before any other use of this object. */
  PackedRecords packed() {
    return packed;
  }

  /**
   * See {@link ReplicaMetadataStore#pack}. It may drop marked regions without marked grains, which
   * only save a later write a commit, and the marks of a replica without a record, which is
   * compared in full anyway.
   */
  void pack(ReplicaMetadataFiles tables) throws IOException {
    synchronized (this) {
      if (count > 0) {
        return; // opened again while this waited for the disk
      }
      for (int number : List.copyOf(partitions.keySet())) {
        StoredPartition partition = stored(number);
        ReplicaRecord record = partition.record();
        if (partition.saved().isDurable() && (record.isNone() || partition.marks().isEmpty())) {
          partition
              .saved()
              .retire(row -> packed.put(number, row, record, partition.saved().move()));
          partition.marked().retire(regionRows);
          partitions.remove(number);
        }
      }
    }
    eraseRows(tables.regions(), regionRows);
    regionRows.trimToSize();
  }

  synchronized List<StoredPartition> unpacked() {
    return List.copyOf(partitions.values());
  }

  synchronized StoredPartition stored(int number) {
    StoredPartition partition = partitions.get(number);
    if (partition == null) {
      partition = writer.newPartition(new PartitionKey(id, number), flag);
      partition.saved().restore(packed.row(number), packed.record(number), packed.move(number));
      packed.remove(number);
      partitions.put(number, partition);
      if (isRetired) {
        retirePartition(partition);
      }
    }
    return partition;
  }

  /** The partitions stay unused until {@link #setPartitions}. */
  synchronized void release() {
    count = 0;
  }

  synchronized void setPartitions(int partitionCount) {
    count = partitionCount;
  }

  boolean isRetired() {
    return isRetired;
  }

  /** From now on none of its ledgers touches a file. For the ledger's thread. */
  void retire() {
    List<StoredPartition> all;
    synchronized (this) {
      isRetired = true;
      all = unpacked();
      for (int number = 0; number < packed.limit(); number++) {
        if (packed.row(number) != MirroredTable.NO_ROW) {
          recordRows.add(packed.row(number));
          packed.remove(number);
        }
      }
    }
    all.forEach(this::retirePartition);
    flag.retire(flagRows::add);
  }

  /**
   * Erases records before marks, so that a crash never leaves a record without its marks. Runs on
   * the ledger's thread.
   */
  void erase(ReplicaMetadataFiles tables) throws IOException {
    retire();
    eraseRows(tables.records(), recordRows);
    eraseRows(tables.clean(), flagRows);
    eraseRows(tables.regions(), regionRows);
  }

  private static void eraseRows(MirroredTable table, List<Integer> rows) throws IOException {
    if (!rows.isEmpty()) {
      table.erase(rows);
      rows.clear();
    }
  }

  private void retirePartition(StoredPartition partition) {
    partition.saved().retire(recordRows::add);
    partition.marked().retire(regionRows);
  }
}
