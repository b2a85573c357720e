package io.sandrift.server.replication.protocol;

/**
 * What a secondary keeps about the primary that currently replicates to it: the primary's process,
 * their replication session, the writes that may not be on every replica yet, and the reads that
 * the secondary answers itself.
 */
final class FollowedPrimary {

  final ServerRun primary;
  final LinkId link;

  /** The epoch that the primary's marks reached back to when the link was opened. */
  final long cleared;

  /**
   * Whether the primary has said that this replica equals its own, except for unfinished writes.
   */
  volatile boolean isWhole;

  final UnfinishedWrites unfinished = new UnfinishedWrites();
  final SecondaryReads reads;

  FollowedPrimary(Replica replica, ServerRun primary, LinkId link, long cleared) {
    this.cleared = cleared;
    this.primary = primary;
    this.link = link;
    this.reads = new SecondaryReads(replica, primary.server(), link, unfinished);
  }

  /**
   * The primary takes a replica out of the in-sync set if a write fails there, and shouldn't wait.
   */
  void stored(UnfinishedWrites.Received write, ReplicaStorage.Written result) {
    if (result != ReplicaStorage.Written.DONE) {
      reads.returnLease();
    }
    unfinished.stored(write, result == ReplicaStorage.Written.DONE);
  }
}
