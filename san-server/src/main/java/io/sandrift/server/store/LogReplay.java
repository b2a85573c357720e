package io.sandrift.server.store;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.log.LogReader;
import io.sandrift.server.store.log.LogRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;

/**
 * Makes the writes that a crash has left in the write log durable in their places.
 *
 * <p>After a power cut it writes them again. After a kill it only syncs, since the page cache has
 * them, and perhaps newer writes. An interrupted replay is repeated whole.
 */
final class LogReplay {
  /** A write is given up only if its error lasts. */
  private static final int ATTEMPTS = 3;

  private LogReplay() {}

  /** Runs before the store forgets that it has lost power. */
  static void run(ExtentStore store, LogReader reader) throws IOException {
    Set<LineageStore> written = new HashSet<>();
    Set<IoStatus> results = EnumSet.noneOf(IoStatus.class);
    store.space().setUnlimited(true); // these writes were acknowledged
    int attempts = 0;
    do {
      results.clear();
      reader.replay(
          (record, data) -> {
            LineageStore lineage = store.find(record.lineage()).orElse(null);
            if (lineage != null) {
              written.add(lineage);
              results.add(redo(lineage, record, data, store.hasLostPower()));
            }
          });
    } while (results.contains(IoStatus.MEDIUM_ERROR) && ++attempts < ATTEMPTS);
    store.space().setUnlimited(false);
    // A bad sector must not keep all other data from being served.
    boolean hasLostWrites = results.remove(IoStatus.MEDIUM_ERROR);
    results.add(StoreLog.syncAll(written).join());
    for (IoStatus result : results) {
      require(result);
    }
    reader.noteReplayed(hasLostWrites);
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
