package io.sandrift.server.replication.ledger;

import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a disk's replica metadata at startup, and downgrades the records of replicas that a power
 * cut or damaged metadata may have affected. Each conclusion is made durable before the damage that
 * led to it is repaired, so recovery may be interrupted at any point. Used once, by one thread.
 */
final class ReplicaMetadataRecovery {

  /**
   * The record of a replica whose marks are lost: the next resync compares all grains, whichever
   * replica is primary.
   */
  static final ReplicaRecord MARKS_LOST = new ReplicaRecord(1, Long.MAX_VALUE, true);

  /** Bounds the memory of a start that has to change every record. */
  private static final int ROWS_PER_COMMIT = 1 << 16;

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaMetadataRecovery.class);

  private final ReplicaMetadataFiles tables;
  private final ReplicaMetadataWriter writer;
  private final Set<VolumeId> stored;
  private final Map<VolumeId, LineageMetadata> volumes = new HashMap<>();
  private final Map<Integer, RegionRow> spans = new TreeMap<>();
  private final Set<PartitionKey> withDamagedPages = new HashSet<>();
  private final List<Integer> orphanedRecords = new ArrayList<>();
  private boolean hasLostWrites;
  private boolean arePagesLost;

  ReplicaMetadataRecovery(
      ReplicaMetadataFiles tables, ReplicaMetadataWriter writer, ReplicaMetadataStore.Store store) {
    this.tables = tables;
    this.writer = writer;
    this.stored = store.volumes();
    this.hasLostWrites = store.hasLostWrites();
  }

  /** Returns the ledgers of the store's volumes, with this run noted. */
  Map<VolumeId, LineageMetadata> run(RunRow thisRun) throws IOException {
    RunRow lastRun = tables.readLastRun();
    boolean areRecordsWhole = tables.records().read(this::restoreRecord);
    boolean areRegionsWhole =
        tables.regions().read((row, content) -> spans.put(row, RegionRow.read(content)));
    restoreFlags(lastRun != null && lastRun.hasFlags());
    // Without that row, nothing confirms that the others are current. The ledger's last sync may
    // fail after the
    // store has closed.
    hasLostWrites |= lastRun == null || lastRun.state() == RunRow.State.SYNC_FAILED;
    arePagesLost = hasLostWrites || lastRun == null || !lastRun.leftGrainMarksTo(thisRun);
    if (!areRecordsWhole && (lastRun != null || !volumes.isEmpty())) {
      LOG.error(
          "records in the ledger are damaged or missing. Their replicas count as new: they can't lead, and are copied again from other servers. If there is no other copy, see 'sandrift volume recover --help'. Check the data directory's disk");
    }

    checkPages();
    if (hasLostWrites || !areRegionsWhole || !withDamagedPages.isEmpty()) {
      downgradeRecords(areRegionsWhole);
    }
    tables.records().erase(orphanedRecords);
    if (!arePagesLost && lastRun != null && lastRun.state() == RunRow.State.CLOSED_IN_ORDER) {
      // Pages are rewritten now. One that a power cut tears must not pass for damaged.
      tables.note(
          new RunRow(
              RunRow.State.RUNNING, thisRun.boot(), lastRun.hasFlags(), lastRun.syncsPages()));
    }
    restoreMarks(lastRun != null && lastRun.syncsPages());
    tables.note(thisRun);
    if (!hasLostWrites && lastRun != null && lastRun.state() == RunRow.State.CLOSED_IN_ORDER) {
      volumes.values().forEach(LineageMetadata::setClean);
    }
    return volumes;
  }

  /**
   * @param areCurrent false if a version ran in between that writes without changing them
   */
  private void restoreFlags(boolean areCurrent) throws IOException {
    List<Integer> outdated = new ArrayList<>();
    tables
        .clean()
        .read(
            (row, content) -> {
              CleanFlag.Row found = CleanFlag.Row.read(content);
              if (areCurrent && stored.contains(found.volume())) {
                volume(found.volume()).flag().restore(row, found.isClean());
              } else {
                outdated.add(row);
              }
            });
    tables.clean().erase(outdated);
  }

  private void checkPages() throws IOException {
    tables.grains().keepUpTo(spans.keySet().stream().reduce(0, Math::max));
    if (arePagesLost) {
      return; // no page of grain marks is trusted
    }
    for (Map.Entry<Integer, RegionRow> span : spans.entrySet()) {
      if (!tables.grains().page(span.getKey()).isIntact()) {
        withDamagedPages.add(span.getValue().key());
      }
    }
  }

  private void restoreRecord(int row, ByteBuffer content) {
    RecordRow found = RecordRow.read(content);
    VolumeId id = found.key().volume();
    LineageMetadata volume = volumes.get(id);
    if (volume == null && stored.contains(id)) {
      volume = volume(id);
    }
    if (volume != null) {
      volume.packed().put(found.key().partition(), row, found.record(), found.move());
    } else {
      orphanedRecords.add(row);
    }
  }

  private void downgradeRecords(boolean areRegionsWhole) throws IOException {
    int unsure = 0;
    int withoutMarks = 0;
    int changed = 0;
    for (Map.Entry<VolumeId, LineageMetadata> volume : volumes.entrySet()) {
      PackedRecords records = volume.getValue().packed();
      for (int number = 0; number < records.limit(); number++) {
        PartitionKey key = new PartitionKey(volume.getKey(), number);
        ReplicaRecord record = records.record(number);
        if (!record.isNone() && (!areRegionsWhole || withDamagedPages.contains(key))) {
          record = MARKS_LOST;
          withoutMarks++;
        } else if (!record.isNone() && hasLostWrites && !volume.getValue().isClean()) {
          record = record.unsure();
          unsure++;
        } else if (hasLostWrites) {
          // Even where all data were durable, their checksums may not have been.
          record = record.with(record.cutOff().afterPowerCut());
        }
        if (!record.equals(records.record(number))) {
          long move = records.move(number);
          records.put(number, records.row(number), record, move);
          tables.records().put(records.row(number), new RecordRow(key, record, move).content());
          if (++changed % ROWS_PER_COMMIT == 0) {
            tables.records().commit();
          }
        }
      }
    }
    if (withoutMarks > 0) {
      LOG.error(
          "marks in the ledger are damaged or missing: {} replicas will be copied in full. Check the data directory's disk",
          withoutMarks);
    }
    if (unsure > 0) {
      LOG.warn(
          "the last run ended with a power cut, a remount or a failed sync: {} replicas may lack writes, and are unsure until they have caught up",
          unsure);
    }
  }

  private void restoreMarks(boolean werePagesSynced) throws IOException {
    List<Integer> orphans = new ArrayList<>();
    for (Map.Entry<Integer, RegionRow> span : spans.entrySet()) {
      int row = span.getKey();
      PartitionKey key = span.getValue().key();
      if (stored.contains(key.volume())) {
        boolean isPageTrusted = !arePagesLost && !withDamagedPages.contains(key);
        GrainFile grains = tables.grains();
        ResyncBitmapSegment restored =
            ResyncBitmapSegment.restore(
                row, span.getValue(), grains.page(row), isPageTrusted, werePagesSynced);

        grains.save(restored, restored.stage(key), restored.marks());
        volume(key.volume()).stored(key.partition()).marked().add(restored);
      } else {
        orphans.add(row);
      }
    }
    tables.grains().syncExact();
    tables.regions().erase(orphans);
  }

  private LineageMetadata volume(VolumeId id) {
    return volumes.computeIfAbsent(id, key -> new LineageMetadata(key, writer));
  }
}
