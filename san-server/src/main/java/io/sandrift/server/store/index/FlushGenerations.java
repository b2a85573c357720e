package io.sandrift.server.store.index;

import org.rocksdb.RocksDBException;

/**
 * Numbers the periods between a volume's flushes, called generations, and tracks the last one whose
 * data are durable. The index record of a snapshot layer is stamped with the generation in which
 * its new blocks were written, so after a power cut the store can tell which blocks were never
 * flushed. A flush then writes only one number to the index, however many blocks are pending. Safe
 * for all threads.
 *
 * <pre>
 *   writer   data ─▶ mark the file ─▶ stamp ─▶ record
 *   syncer   end ─▶ take the marks ─▶ sync the files ─▶ noteSynced ─▶ sync the index
 * </pre>
 */
public final class FlushGenerations {

  public static final long NONE = 0;

  private final LayerIndex index;
  private volatile long synced;

  /** Guarded by this, like the fields below. */
  private long current;

  private volatile long stamped;
  private boolean isRetired;

  /**
   * @param stamped the newest that a record names
   */
  public FlushGenerations(LayerIndex index, long synced, long stamped) {
    this.index = index;
    this.synced = synced;
    this.stamped = stamped;
    this.current = Math.max(synced, stamped) + 1;
  }

  /** The data of all generations up to this one are durable. */
  public long synced() {
    return synced;
  }

  /** The generation of the data that the caller has just written. */
  public synchronized long stamp() {
    stamped = current;
    return current;
  }

  /** Whether a power cut would drop blocks. */
  public boolean hasPending() {
    // Without the lock, which a sync holds while it waits for the disk.

    return stamped > synced;
  }

  /** Ends the present generation and returns it; {@link #NONE} if nothing is pending. */
  public synchronized long end() {
    return hasPending() ? current++ : NONE;
  }

  public synchronized void noteSynced(long generation) throws RocksDBException {
    if (generation > synced && !isRetired) {
      index.putSynced(generation);
      synced = generation;
    }
  }

  /** A leftover record would mislead this store if it held the same volume again. */
  public synchronized void retire() {
    isRetired = true;
  }
}
