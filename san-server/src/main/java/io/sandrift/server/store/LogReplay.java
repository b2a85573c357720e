package io.sandrift.server.store;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.log.LogReader;
import io.sandrift.server.store.log.LogRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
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
    store.space().setUnlimited(true); // these writes were acknowledged
    reader.replay(
        (record, data) -> {
          LineageStore lineage = store.find(record.lineage()).orElse(null);
          if (lineage == null) {
            return;
          }
          written.add(lineage);
          IoStatus status = redo(lineage, record, data, store.hasLostPower());
          if (status == IoStatus.MEDIUM_ERROR) {
            reader.noteLostWrite(); // a bad sector must not keep all other data from being served
          } else {
            require(status);
          }
        });
    store.space().setUnlimited(false);
    require(StoreLog.syncAll(written).join());
    reader.noteReplayed();
  }

  /** Repeats a write at once: after a newer one, it would miss the snapshot between the two. */
  private static IoStatus redo(
      LineageStore lineage, LogRecord record, ByteBuffer data, boolean hasLostPower) {
    IoStatus status = IoStatus.MEDIUM_ERROR;
    for (int i = 0; i < ATTEMPTS && status == IoStatus.MEDIUM_ERROR; i++) {
      status =
          hasLostPower
              ? lineage.replay(record, data.duplicate())
              : lineage.shared(record.unit(), () -> lineage.records().noteUnsynced(record.unit()));
    }
    return status;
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
