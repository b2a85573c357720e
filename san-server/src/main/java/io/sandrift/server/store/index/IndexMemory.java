package io.sandrift.server.store.index;

import io.sandrift.server.store.cache.StoreCache;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.WriteBufferManager;

/**
 * Configures the off-heap memory that the RocksDB indexes of all disks share, for as long as the
 * process runs. Cached blocks, the tables' own indexes and write buffers all count against it. To
 * be used only after RocksDB is loaded.
 */
final class IndexMemory {

  private static final long BYTES = Math.max(128L << 20, StoreCache.BUDGET_BYTES);

  /** Each disk has one, and a second while the first goes into a table. */
  private static final long WRITE_BUFFER_BYTES = 8L << 20;

  /** Few shards, since a table of an earlier release has its index in one large block. */
  private static final LRUCache CACHE = new LRUCache(BYTES, 4, false, 0.5);

  /** Only counts. With a limit, idle disks' buffers would have a busy disk write tiny tables. */
  private static final WriteBufferManager WRITE_BUFFERS = new WriteBufferManager(0, CACHE);

  private IndexMemory() {}

  static Options share(Options options) {
    return options
        .setWriteBufferSize(WRITE_BUFFER_BYTES)
        .setMaxWriteBufferNumber(2)
        .setWriteBufferManager(WRITE_BUFFERS)
        .setTableFormatConfig(
            new BlockBasedTableConfig()
                // A newer default would keep the former release from opening the index.
                .setFormatVersion(7)
                .setBlockCache(CACHE)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setIndexType(IndexType.kTwoLevelIndexSearch));
  }
}
