package io.sandrift.volume.catalog;

/**
 * The progress of the background copy that fills an independent (full) clone from a snapshot. The
 * clone has no iSCSI target until the copy is complete.
 *
 * @param lineage the lineage of the source snapshot
 * @param point the source snapshot's number
 * @param ownsSnapshot whether the snapshot was taken for this copy, and is deleted after it
 * @param copiedBytes everything below this offset is copied and durable
 * @param attempt the random id of the only attempt that may write; 0 before the first
 * @param trouble why the last attempt failed; empty if it didn't
 */
public record PendingCopy(
    VolumeId lineage,
    long point,
    long sizeBytes,
    boolean ownsSnapshot,
    long copiedBytes,
    long attempt,
    String trouble) {

  public static PendingCopy of(VolumeId lineage, long point, long sizeBytes, boolean ownsSnapshot) {
    return new PendingCopy(lineage, point, sizeBytes, ownsSnapshot, 0, 0, "");
  }

  public boolean hasCopiedAll() {
    return copiedBytes >= sizeBytes;
  }

  public PendingCopy claimedBy(long newAttempt) {
    return new PendingCopy(
        lineage, point, sizeBytes, ownsSnapshot, copiedBytes, newAttempt, trouble);
  }

  public PendingCopy at(long offset) {
    return new PendingCopy(lineage, point, sizeBytes, ownsSnapshot, offset, attempt, "");
  }

  public PendingCopy failedWith(String reason) {
    return new PendingCopy(lineage, point, sizeBytes, ownsSnapshot, copiedBytes, attempt, reason);
  }
}
