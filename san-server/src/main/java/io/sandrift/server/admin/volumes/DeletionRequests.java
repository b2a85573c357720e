package io.sandrift.server.admin.volumes;

import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.volume.catalog.Volume;

/** Checks a request to delete a volume, and carries it out. */
public final class DeletionRequests {

  /** Deletes a volume, and returns when this server has taken its target away. */
  @FunctionalInterface
  public interface Deletions {
    /**
     * @param isFinal whether to bypass the trash
     */
    void delete(Volume volume, boolean isFinal, boolean keepsSnapshots, boolean mayDisconnect);
  }

  private final DeletionGuard deletionGuard;
  private final LineageLookup lineageLookup;
  private final Quotas quotas;
  private final Deletions deletions;

  public DeletionRequests(
      UsageQuery usageQuery,
      LineageLookup lineageLookup,
      DeletionGuard.SnapshotMounts mounts,
      Quotas quotas,
      Deletions deletions) {
    this.deletionGuard = new DeletionGuard(usageQuery, lineageLookup, mounts);
    this.lineageLookup = lineageLookup;
    this.quotas = quotas;
    this.deletions = deletions;
  }

  void delete(Exchange exchange, Volume volume, boolean force) {
    boolean withSnapshots = exchange.flag("withSnapshots") || force;
    boolean keepSnapshots = exchange.flag("keepSnapshots");
    if (withSnapshots && keepSnapshots) {
      throw new Problem(
          400,
          "keepSnapshots contradicts withSnapshots and force; to cut hosts off, use disconnect");
    }
    volume.requireUnprotected("deleted");
    // The only session of an incomplete clone is that of its copy.
    boolean disconnect = exchange.flag("disconnect") || force || volume.isBeingCopied();
    deletionGuard.check(volume, disconnect, withSnapshots || keepSnapshots);
    boolean hasSnapshots =
        keepSnapshots && DeletionGuard.wouldBeMissed(lineageLookup.of(volume).snapshotsOf(volume));
    // Keeping the snapshots of a volume in the trash makes it count against the quota again.
    if (hasSnapshots && volume.isUnusable()) {
      quotas.within(
          exchange.caller(),
          volume.name(),
          volume.sizeBytes(),
          () -> {
            deletions.delete(volume, exchange.flag("now"), true, disconnect);
            return volume;
          });
    } else {
      deletions.delete(volume, exchange.flag("now"), hasSnapshots, disconnect);
    }
  }
}
