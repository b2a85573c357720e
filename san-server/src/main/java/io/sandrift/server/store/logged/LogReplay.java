package io.sandrift.server.store.logged;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.checksum.ChecksummedFileOpener;
import io.sandrift.server.store.file.BadSectors;
import io.sandrift.server.store.file.DiskSpace;
import io.sandrift.server.store.index.Lineages;
import io.sandrift.server.store.log.LogReader;
import io.sandrift.server.store.log.LogRecord;
import io.sandrift.server.store.space.StoreSpace;
import io.sandrift.server.store.sync.Syncer;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.rocksdb.RocksDBException;

/**
 * Replays the write log after a crash: it writes the logged data to their slots, and syncs them.
 *
 * <p>After a power cut it repeats the logged writes. After a crash of the process it does so too,
 * but skips the parts that later unlogged changes have overwritten. It can't rely on the page
 * cache: the kernel may have failed to write a page, dropped it, and reported that only to another
 * program. An interrupted replay is repeated from the beginning.
 *
 * <p>A failed sync doesn't tell which block the disk has refused. So the store is then opened once
 * more, with a <em>careful</em> replay that syncs each block separately. A block on a bad sector
 * counts as damaged, and everything else is served. If a write needs data that the disk can't read,
 * the careful replay waits for them until a timeout, and only then abandons them.
 *
 * <p>See docs/decisions/0020-a-write-log-on-each-disk.md.
 */
public enum LogReplay {
  QUICK,
  CAREFUL;

  /** The parts of a store that a replay uses. */
  record Destination(
      Lineages<LineageLog> lineages,
      StoreSpace space,
      ChecksummedFileOpener fileOpener,
      Syncer syncer,
      boolean hasLostPower) {}

  /** The disk has failed a write, or its sync. */
  public static final class WriteFailure extends IOException {
    private static final long serialVersionUID = 1;

    WriteFailure() {
      super("the write log can't be replayed. Nothing is lost; check its disk, and start again");
    }
  }

  /** Runs before the store forgets that it has lost power. */
  void run(Destination store, LogReader reader, BadSectors badSectors) throws IOException {
    Set<LineageLog> written = new HashSet<>();
    store.space().setUnlimited(true); // these writes were acknowledged
    store.fileOpener().writeSingly(this == CAREFUL ? badSectors : null);
    reader.replay(
        (record, data) -> {
          LineageLog lineage = store.lineages().find(record.lineage()).orElse(null);
          if (lineage == null) {
            return;
          }
          written.add(lineage);
          BadSectors.Access redo = () -> require(lineage.target().replay(record, data, false));
          if (this == QUICK) {
            redo.run();
          } else if (!badSectors.attemptUntilTimeout(redo)
              && !badSectors.attempt(() -> require(lineage.target().replay(record, data, true)))) {
            requireWorkingStore(store);
            reader.noteLostWrite();
          }
        },
        store.hasLostPower());
    if (reader.isLive() && !store.hasLostPower()) {
      // What was left out, or is in an old log, must be durable before its record goes.
      for (LogRecord record : reader.records()) {
        LineageLog lineage = store.lineages().find(record.lineage()).orElse(null);
        if (lineage != null) {
          written.add(lineage);
          require(lineage.target().adopt(record));
        }
      }
    }
    store.fileOpener().writeSingly(null);
    store.space().setUnlimited(false);
    require(StoreLog.syncAll(written).join());
    reader.noteReplayed();
  }

  /**
   * After one failed sync the store decompresses no unit, and after one failure the index refuses
   * all writes, until they are opened again. Neither is a bad sector.
   */
  private static void requireWorkingStore(Destination store) throws IOException {
    if (store.syncer().isFailed()) {
      throw new WriteFailure();
    }
    try {
      store.syncer().syncIndex();
    } catch (RocksDBException e) {
      throw new IOException("the extent index can't be written: " + e.getMessage(), e);
    }
  }

  private static void require(IoStatus status) throws IOException {
    if (status == IoStatus.NO_SPACE) {
      throw new DiskSpace.OutOfSpaceException(
          "there is no space left to replay the write log. Nothing is lost; free 100 MiB on its disk, and start again");
    }
    if (status != IoStatus.OK) {
      throw new WriteFailure();
    }
  }
}
