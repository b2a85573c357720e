package io.sandrift.server.store;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import io.sandrift.server.store.log.LogReader;
import io.sandrift.server.store.log.LogRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What a start has found in the write log, after it has made those writes durable in their places.
 *
 * <p>After a power cut it writes them again. After a kill it only syncs, since the page cache has
 * them, and perhaps newer writes. An interrupted replay is repeated whole.
 *
 * @param records whose marks the ledger may lack
 */
record LogReplay(List<LogRecord> records, boolean isDamaged) {

  /** Runs before the store forgets that it has lost power. */
  static LogReplay run(ExtentStore store, ExtentFile file) throws IOException {
    LogReader reader = new LogReader(file);
    Set<LineageStore> written = new HashSet<>();
    Set<IoStatus> results = EnumSet.noneOf(IoStatus.class);
    store.space().setUnlimited(true); // these writes were acknowledged
    reader.replay(
        (record, data) -> {
          LineageStore lineage = store.find(record.lineage()).orElse(null);
          if (lineage != null) {
            written.add(lineage);
            results.add(redo(lineage, record, data, store.hasLostPower()));
          }
        });
    store.space().setUnlimited(false);
    // A bad sector must not keep all other data from being served.
    boolean hasLostWrites = results.remove(IoStatus.MEDIUM_ERROR);
    results.add(StoreLog.syncAll(written).join());
    for (IoStatus result : results) {
      require(result);
    }
    reader.noteReplayed(hasLostWrites);
    return new LogReplay(reader.records(), reader.isDamaged());
  }

  private static IoStatus redo(
      LineageStore lineage, LogRecord record, ByteBuffer data, boolean hasLostPower) {
    return hasLostPower
        ? lineage.replay(record, data)
        : lineage.shared(record.unit(), () -> lineage.records().noteUnsynced(record.unit()));
  }

  private static void require(IoStatus status) throws IOException {
    if (status != IoStatus.OK) {
      throw new IOException(
          "the write log can't be replayed. Nothing is lost; "
              + (status == IoStatus.NO_SPACE ? "free 100 MiB on its disk" : "check its disk")
              + ", and start again");
    }
  }
}
