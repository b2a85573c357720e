package io.sandrift.server.block;

import io.sandrift.volume.catalog.LineageSpec;
import java.util.concurrent.CompletableFuture;

/**
 * Issues the epochs that order the logins of a nexus (an iSCSI session's identity) across all
 * servers. Each login gets a higher epoch than all earlier ones, so that those can be fenced.
 * Implemented on ZooKeeper; nothing here blocks.
 */
public interface NexusEpochs {

  /** Takes the next epoch: from now on this is the nexus's only valid login. */
  CompletableFuture<Long> take(LineageSpec volume, String nexus);

  /** Whether no newer epoch has been taken, as of a moment after this call. */
  CompletableFuture<Boolean> isCurrent(LineageSpec volume, String nexus, long epoch);

  /** Ends the login of this epoch. If it is the last one, it can no longer be continued. */
  void release(LineageSpec volume, String nexus, long epoch);

  /** The valid logins, as of a moment after this call. */
  CompletableFuture<ValidLogins> logins(LineageSpec volume);

  /** Whether the lineage may have acknowledged writes that aren't durable. Never fails. */
  default CompletableFuture<Boolean> mayHaveCachedWrites(LineageSpec volume) {
    return CompletableFuture.completedFuture(true);
  }

  /** The lineage's nexuses that must still be told of lost writes. */
  default PendingLossNotices notices(LineageSpec volume) {
    return PendingLossNotices.NONE;
  }
}
