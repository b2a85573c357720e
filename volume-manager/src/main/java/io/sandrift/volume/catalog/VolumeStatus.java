package io.sandrift.volume.catalog;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The part of a volume's catalog record that is not a requested property: its key (the name of its
 * znode), its iSCSI target name, what it was cloned from, whether it is protected, and the state of
 * a deletion or of a background copy. A volume that was never renamed or deleted, and whose name
 * was free, has its name as its key and as its target.
 *
 * @param key names its znode, for as long as it exists
 * @param target the last part of its target's iSCSI name; a rename doesn't change it
 * @param origin the snapshot or volume that it was made from, as the request named it; else empty
 * @param isProtected whether deletion and rollback are refused
 * @param restores how often it was restored from the trash
 * @param deletion null unless a user has deleted it
 * @param copy null unless it is an independent clone that is still being filled
 * @param hadOtherCacheMode whether its cache mode was ever changed, so that a host may believe in
 *     the former one
 */
public record VolumeStatus(
    VolumeName key,
    VolumeName target,
    String origin,
    boolean isProtected,
    int restores,
    @Nullable Deletion deletion,
    @Nullable PendingCopy copy,
    boolean hadOtherCacheMode) {

  /**
   * Why and for how long a deleted volume still has a record.
   *
   * @param name the name that it had
   * @param target the target that it had
   * @param trashedUntil null once only its snapshots are left
   * @param keepsSnapshots whether its snapshots stay usable, and outlive the trash
   * @param order higher than that of all earlier deletions, regardless of clock skew. It is at
   *     least the time in milliseconds, which stands in for it in the records of older versions
   */
  public record Deletion(
      Instant at,
      VolumeName name,
      VolumeName target,
      @Nullable Instant trashedUntil,
      boolean keepsSnapshots,
      long order) {

    @JsonCreator
    public Deletion {
      order = Math.max(order, at.toEpochMilli());
    }

    public Deletion(
        Instant at,
        VolumeName name,
        VolumeName target,
        @Nullable Instant trashedUntil,
        boolean keepsSnapshots) {
      this(at, name, target, trashedUntil, keepsSnapshots, 0);
    }
  }

  public static VolumeStatus of(VolumeName name) {
    return new VolumeStatus(name, name, "", false, 0, null, null, false);
  }

  /**
   * Whether a host may know the volume from a time when it had no write cache. The trash forgets
   * that a host has turned the cache off.
   */
  public boolean mayHaveHadNoCache() {
    return hadOtherCacheMode || restores > 0;
  }

  public VolumeStatus withOrigin(String from) {
    return new VolumeStatus(
        key, target, from, isProtected, restores, deletion, copy, hadOtherCacheMode);
  }

  VolumeStatus withCopy(@Nullable PendingCopy pending) {
    return new VolumeStatus(
        key, target, origin, isProtected, restores, deletion, pending, hadOtherCacheMode);
  }

  VolumeStatus withTarget(VolumeName other) {
    return new VolumeStatus(
        key, other, origin, isProtected, restores, deletion, copy, hadOtherCacheMode);
  }

  VolumeStatus withProtection(boolean isOn) {
    return new VolumeStatus(key, target, origin, isOn, restores, deletion, copy, hadOtherCacheMode);
  }

  VolumeStatus withOtherCacheMode() {
    return new VolumeStatus(key, target, origin, isProtected, restores, deletion, copy, true);
  }

  VolumeStatus withDeletion(Deletion deleted) {
    return new VolumeStatus(
        key, target, origin, isProtected, restores, deleted, copy, hadOtherCacheMode);
  }

  VolumeStatus restoredAt(VolumeName newTarget) {
    return new VolumeStatus(
        key, newTarget, origin, isProtected, restores + 1, null, copy, hadOtherCacheMode);
  }
}
