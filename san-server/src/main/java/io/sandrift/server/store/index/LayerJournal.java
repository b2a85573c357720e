package io.sandrift.server.store.index;

import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.Journal;
import io.sandrift.server.store.file.StoreFeature;
import io.sandrift.server.store.file.SuperblockFile;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Begins and ends the journal through which the records of snapshot layers reach a store's index.
 * While the journal exists, the store requires that feature, so that releases which don't know it
 * refuse the store. Safe for all threads.
 */
public final class LayerJournal {

  private final SuperblockFile superblock;
  private final Path journalFile;
  private final FileLayer layer;
  private final IndexWriter writer;
  private volatile boolean isFormatRaised;

  /** Guarded by this. */
  private @Nullable Journal journal;

  public LayerJournal(
      Path directory, FileLayer layer, IndexWriter writer, SuperblockFile superblock) {
    this.superblock = superblock;
    this.journalFile = directory.resolve("journal");
    this.layer = layer;
    this.writer = writer;
  }

  /** Whether {@link #raiseFormat} returns at once. */
  public boolean isFormatRaised() {
    return isFormatRaised;
  }

  /** Begins the journal, and durably shuts out the versions that know no layers or no journal. */
  public void raiseFormat() throws IOException, RocksDBException {
    if (!isFormatRaised) {
      beginJournal();
    }
  }

  private synchronized void beginJournal() throws IOException, RocksDBException {
    if (journal == null) {
      journal = Journal.create(layer, journalFile);
    }
    if (!isFormatRaised) {
      superblock.require(StoreFeature.LAYERS, StoreFeature.JOURNAL);
      writer.useJournal(journal);
      isFormatRaised = true;
    }
  }

  /** Ends the journal, once the index was synced for the last time. */
  public synchronized void lowerFormat() throws IOException, RocksDBException {
    if (journal != null) {
      try {
        writer.useJournal(null);
      } finally {
        journal.close();
      }
      superblock.release(StoreFeature.JOURNAL);
    }
  }
}
