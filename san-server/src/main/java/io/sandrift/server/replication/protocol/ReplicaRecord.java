package io.sandrift.server.replication.protocol;

/**
 * A replica's persistent metadata, which says how recent its data are.
 *
 * @param member the last epoch at which it is known to have been in sync; 0 if it never was, as on
 *     a new disk
 * @param cleared the epoch at which its marks were last cleared
 * @param isUnsure whether acknowledged writes may be missing, after a power cut or a failed sync;
 *     true until the replica has resynced again
 * @param cutOff of use only to this replica, and so never sent; a resync or a clearing empties it
 */
public record ReplicaRecord(long member, long cleared, boolean isUnsure, CutOffReplicas cutOff) {

  /** The record of a store that knows nothing of the partition. */
  public static final ReplicaRecord NONE = new ReplicaRecord(0, 0, false);

  public ReplicaRecord(long member, long cleared, boolean isUnsure) {
    this(member, cleared, isUnsure, CutOffReplicas.NONE);
  }

  /** The record of an empty copy in the set of a blank entry. */
  public static ReplicaRecord empty(long epoch) {
    return new ReplicaRecord(epoch, epoch, false);
  }

  public boolean isNone() {
    return member == 0;
  }

  /** Whether its marks are lost, or its disk was restored. */
  public boolean isOfUnknownAge() {
    return cleared == Long.MAX_VALUE;
  }

  /**
   * Whether another replica's marks, last cleared at the given epoch, cover all writes that this
   * one has missed.
   */
  boolean isCoveredBy(long othersCleared) {
    return !isNone() && othersCleared <= member;
  }

  /**
   * @param sourceCleared the epoch at which the resync's source last cleared its marks; this
   *     replica's marks reach back no further
   */
  ReplicaRecord inSync(long epoch, long sourceCleared) {
    return new ReplicaRecord(Math.max(member, epoch), Math.max(cleared, sourceCleared), false);
  }

  ReplicaRecord cleared(long epoch) {
    return new ReplicaRecord(epoch, epoch, isUnsure);
  }

  public ReplicaRecord with(CutOffReplicas replicas) {
    return new ReplicaRecord(member, cleared, isUnsure, replicas);
  }

  public ReplicaRecord unsure() {
    return new ReplicaRecord(member, cleared, true, cutOff.afterPowerCut());
  }
}
