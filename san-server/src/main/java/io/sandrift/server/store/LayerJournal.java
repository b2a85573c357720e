package io.sandrift.server.store;

import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.Journal;
import io.sandrift.server.store.file.StoreFeature;
import io.sandrift.server.store.file.SuperblockFile;
import io.sandrift.server.store.index.IndexWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns what all volumes of a store share for their snapshot layers (the copy-on-write changes
 * between snapshots): the journal of the layers' index records, and the threads that copy layer
 * data between stores. While the journal exists, this class raises the store's format version, so
 * that releases that don't know the journal refuse the store. Safe for all threads.
 */
final class LayerJournal implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(LayerJournal.class);

  /** As many as resyncs keep in flight. With fewer, a move gets no share of a busy disk. */
  private static final int COPY_THREADS = 16;

  private static final int MAX_WAITING_COPIES = 16 * 1024;

  private final SuperblockFile superblock;
  private final Path journalFile;
  private final FileLayer layer;
  private final IndexWriter writer;
  private final ExecutorService copyThreads =
      IoThreads.pool(
          "store-copy-", COPY_THREADS, COPY_THREADS, new ArrayBlockingQueue<>(MAX_WAITING_COPIES));
  private volatile boolean isFormatRaised;

  /** Guarded by this. */
  private @Nullable Journal journal;

  LayerJournal(Path directory, FileLayer layer, IndexWriter writer, SuperblockFile superblock) {
    this.superblock = superblock;
    this.journalFile = directory.resolve("journal");
    this.layer = layer;
    this.writer = writer;
  }

  /** Threads for copying histories, so that client requests don't queue behind them. */
  Executor copyThreads() {
    return copyThreads;
  }

  /** Whether {@link #raiseFormat} returns at once. */
  boolean isFormatRaised() {
    return isFormatRaised;
  }

  /** Begins the journal, and durably shuts out the versions that know no layers or no journal. */
  void raiseFormat() throws IOException, RocksDBException {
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
  synchronized void lowerFormat() throws IOException, RocksDBException {
    if (journal != null) {
      try {
        writer.useJournal(null);
      } finally {
        journal.close();
      }
      superblock.release(StoreFeature.JOURNAL);
    }
  }

  @Override
  public void close() {
    copyThreads.shutdown();
    try {
      if (!copyThreads.awaitTermination(30, TimeUnit.SECONDS)) {
        LOG.warn("some copies were still in progress after 30 s; the disk may be failing");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
