package io.sandrift.server.store.sync;

import io.sandrift.server.store.index.LayerIndex;
import io.sandrift.volume.lineage.View;
import java.util.function.BooleanSupplier;
import org.rocksdb.RocksDBException;

/**
 * Records which snapshots of a lineage (a volume with its snapshots and clones) have durable
 * checksums, so that their checksums stay valid after a power cut. Hosts can't write a snapshot's
 * blocks. So once those blocks and their checksums are durable, a mismatch is damage, even if
 * nearby blocks were being written. Safe for all threads.
 *
 * <p>The seal is a number in the index, and covers all snapshots up to that number. Merges and
 * resyncs do write the blocks of snapshots, so they remove ("break") the seal first.
 */
public final class SnapshotSeal {

  private static final long NONE = 0;
  private static final long NOT_LOADED = -1;

  private final LayerIndex index;
  private final Syncer syncer;
  private volatile long number = NOT_LOADED;

  // Guarded by this.
  private int rewriters;
  private long rewrites;
  private long rewritesAtLastAttempt;

  public SnapshotSeal(LayerIndex index, Syncer syncer) {
    this.index = index;
    this.syncer = syncer;
  }

  /** Whether the blocks that a view shows, and can't write, have durable checksums. */
  public boolean covers(View view) throws RocksDBException {
    long now = load();
    return now != NONE && view.from() <= now;
  }

  /** Doesn't block. */
  public boolean mayBeBelow(long wanted) {
    return number < wanted;
  }

  /**
   * Seals the snapshots up to a number, unless their blocks were rewritten since the last attempt.
   *
   * @param makeDurable syncs the data and their checksums, or returns false
   */
  void raise(long wanted, BooleanSupplier makeDurable) throws RocksDBException {
    long before;
    synchronized (this) {
      before = rewritesAtLastAttempt;
      rewritesAtLastAttempt = rewrites;
      if (load() >= wanted || rewriters > 0 || rewrites != before) {
        return;
      }
    }
    if (makeDurable.getAsBoolean()) {
      synchronized (this) {
        if (rewrites == before) {
          number = wanted; // first, so that a rewrite breaks a seal that may have been saved
          save(wanted);
        }
      }
    }
  }

  /** Breaks the seal durably. Unless this throws, {@link #endRewrite} must follow. */
  public synchronized void beginRewrite() throws RocksDBException {
    rewrites++;
    if (load() != NONE) {
      save(NONE);
      number = NONE;
    }
    rewriters++;
  }

  public synchronized void endRewrite() {
    rewriters--;
  }

  private void save(long value) throws RocksDBException {
    index.putSeal(value);
    syncer.syncIndex();
  }

  private long load() throws RocksDBException {
    if (number == NOT_LOADED) {
      synchronized (this) {
        number = number == NOT_LOADED ? index.readSeal() : number;
      }
    }
    return number;
  }
}
