package io.sandrift.server.store;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.file.BadSectors;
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
 *
 * <p>A failed sync doesn't tell which block the disk has refused. So the store is then opened once
 * more, with a <em>careful</em> replay that syncs each block by itself. A block on a bad sector
 * counts as damaged, and all else is served.
 */
final class LogReplay {

  /** The disk has failed a write, or its sync. */
  static final class WriteFailure extends IOException {
    private static final long serialVersionUID = 1;

    WriteFailure() {
      super("the write log can't be replayed. Nothing is lost; check its disk, and start again");
    }
  }

  private LogReplay() {}

  /** Runs before the store forgets that it has lost power. */
  static void run(ExtentStore store, LogReader reader, boolean isCareful) throws IOException {
    BadSectors badSectors = store.probe().badSectors();
    Set<LineageStore> written = new HashSet<>();
    store.space().setUnlimited(true); // these writes were acknowledged
    store.checkedFiles().writeSingly(isCareful ? badSectors : null);
    reader.replay(
        (record, data) -> {
          LineageStore lineage = store.find(record.lineage()).orElse(null);
          if (lineage == null) {
            return;
          }
          written.add(lineage);
          BadSectors.Access redo = () -> require(redo(lineage, record, data, store.hasLostPower()));
          // It is repeated at once: after a newer write, it would miss the snapshot between the
          // two.
          if (!isCareful) {
            redo.run();
          } else if (!badSectors.attempt(redo)) {
            reader.noteLostWrite(); // what else it needs is unreadable, so no block can be named
          }
        });
    store.checkedFiles().writeSingly(null);
    store.space().setUnlimited(false);
    require(StoreLog.syncAll(written).join());
    reader.noteReplayed();
  }

  private static IoStatus redo(
      LineageStore lineage, LogRecord record, ByteBuffer data, boolean hasLostPower) {
    return hasLostPower
        ? lineage.replay(record, data.duplicate())
        : lineage.shared(record.unit(), () -> lineage.records().noteUnsynced(record.unit()));
  }

  private static void require(IoStatus status) throws IOException {
    if (status == IoStatus.NO_SPACE) {
      throw new IOException(
          "there is no space left to replay the write log. Nothing is lost; free 100 MiB on its disk, and start again");
    }
    if (status != IoStatus.OK) {
      throw new WriteFailure();
    }
  }
}
