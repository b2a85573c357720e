package io.sandrift.server.store.sync;

import io.sandrift.server.store.file.RunRecord;

/**
 * Tells what failed syncs and power cuts, in this run and before it, mean for a store. Safe for all
 * threads, and never waits for the disk.
 */
public final class SyncStatus {

  private final Syncer syncer;
  private final RunRecord run;
  private final boolean hasLostPower;
  private volatile boolean hasLastSyncFailed;

  public SyncStatus(Syncer syncer, RunRecord run, boolean hasLostPower) {
    this.syncer = syncer;
    this.run = run;
    this.hasLostPower = hasLostPower;
  }

  /** Whether flushes can succeed; false from the first failed sync on. */
  public boolean isHealthy() {
    return !syncer.isFailed() && !hasLastSyncFailed;
  }

  /** For the syncs with which the store closes, after its {@link Syncer} has ended. */
  public void noteLastSyncFailed() {
    hasLastSyncFailed = true;
  }

  /** True from the first start after a failed sync until the next reboot or remount after that. */
  public boolean followsFailedSync() {
    return run.followsFailedSync();
  }

  /** False if a failed sync may have left data in the page cache that the disk lacks. */
  public boolean isCacheTrusted() {
    return isHealthy() && !followsFailedSync();
  }

  /**
   * Whether what the last run had not synced may be lost: it did not end in order and was in
   * another boot, or a sync failed. Every start says so until one has begun to serve, so a recovery
   * must be durable before that.
   */
  public boolean hasLostPower() {
    return hasLostPower;
  }
}
