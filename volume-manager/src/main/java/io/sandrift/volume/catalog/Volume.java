package io.sandrift.volume.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.Objects;

/**
 * A volume's record in the catalog: its id, its properties and its status. Immutable.
 *
 * @param spec its current properties
 * @param created the time of creation, to the millisecond
 * @param version the catalog's version of this record; each change adds one
 * @param lineage the id under which its data and its partition map are kept: its own id, unless it
 *     is a clone
 */
public record Volume(
    VolumeId id,
    VolumeSpec spec,
    Instant created,
    int version,
    VolumeId lineage,
    VolumeStatus status) {

  public Volume {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(spec, "spec");
    Objects.requireNonNull(created, "created");
    Objects.requireNonNull(lineage, "lineage");
  }

  /** Creates a volume whose name is also its key and its target. */
  public Volume(VolumeId id, VolumeSpec spec, Instant created, int version, VolumeId lineage) {
    this(id, spec, created, version, lineage, VolumeStatus.of(spec.name()));
  }

  /** Creates a volume that is not a clone. */
  public Volume(VolumeId id, VolumeSpec spec, Instant created, int version) {
    this(id, spec, created, version, id);
  }

  public boolean isClone() {
    return !lineage.equals(id);
  }

  public VolumeName name() {
    return spec.name();
  }

  /** The name of its znode, which never changes. */
  public VolumeName key() {
    return status.key();
  }

  /** Its target's iSCSI name. After a rename, this can't be derived from {@link #name}. */
  public String targetName() {
    return status.target().targetName();
  }

  /** The iSCSI name under which one of its snapshots is published. */
  public String targetName(String snapshot) {
    return targetName() + ":" + snapshot;
  }

  /**
   * Whether a user has deleted it. Its data are still kept and repaired, but lists, targets,
   * schedules and quotas skip it.
   */
  public boolean isDeleted() {
    return status.deletion() != null;
  }

  /** Whether it is in the trash together with its snapshots, so that nothing of it can be used. */
  public boolean isUnusable() {
    VolumeStatus.Deletion deletion = status.deletion();
    return deletion != null && !deletion.keepsSnapshots();
  }

  /** Whether it is deleted, and can still be restored. */
  public boolean isInTrash() {
    VolumeStatus.Deletion deletion = status.deletion();
    return deletion != null && deletion.trashedUntil() != null;
  }

  /**
   * @throws IllegalStateException unless it {@link #isDeleted}
   */
  public VolumeStatus.Deletion deletion() {
    VolumeStatus.Deletion deletion = status.deletion();
    if (deletion == null) {
      throw new IllegalStateException("volume '" + name() + "' isn't deleted");
    }
    return deletion;
  }

  /**
   * @param what the refused action for the message, such as "deleted"
   * @throws VolumeRefusedException if it is protected
   */
  public void requireUnprotected(String what) {
    if (status.isProtected()) {
      throw new VolumeRefusedException(
          VolumeRefusedException.Reason.PROTECTED,
          "volume '%s' is protected, and can't be %s; an admin lifts that with 'sandrift volume unprotect %s'"
              .formatted(name(), what, name()));
    }
  }

  /** Whether it is an independent clone that the servers are still filling. */
  public boolean isBeingCopied() {
    return status.copy() != null;
  }

  /**
   * @throws VolumeRefusedException if it is deleted, or is still being copied
   */
  public Volume requireLive() {
    if (isBeingCopied()) {
      throw new VolumeRefusedException(
          VolumeRefusedException.Reason.INCOMPLETE,
          "volume '%s' is still being copied; 'sandrift volume show %s' tells how far"
              .formatted(name(), name()));
    }
    if (isDeleted()) {
      throw new VolumeRefusedException(
          VolumeRefusedException.Reason.DELETED,
          "volume '%s' is deleted; %s"
              .formatted(
                  deletion().name(),
                  isInTrash()
                      ? "'sandrift volume restore --id " + id + "' brings it back"
                      : "'sandrift volume create NAME --from' makes a new one from a snapshot"));
    }
    return this;
  }

  Volume with(VolumeName newName, VolumeStatus newStatus) {
    return new Volume(id, spec.named(newName), created, version, lineage, newStatus);
  }

  /** This volume after one more write of its record. */
  Volume written() {
    return new Volume(id, spec, created, version + 1, lineage, status);
  }

  public Labels labels() {
    return spec.labels();
  }

  public long sizeBytes() {
    return spec.live().sizeBytes();
  }

  public FixedProperties fixed() {
    return spec.fixed();
  }

  public LiveProperties live() {
    return spec.live();
  }

  /**
   * This volume with other {@linkplain LiveProperties live properties}, its version unchanged.
   *
   * @param changes a JSON object with the properties that change
   * @throws IllegalArgumentException if the size would shrink, or the resulting properties are
   *     invalid
   */
  public Volume changed(JsonNode changes) {
    VolumeSpec changed = VolumeProperties.change(spec, changes);
    if (changed.live().sizeBytes() < sizeBytes()) {
      throw new IllegalArgumentException(
          "volume '"
              + name()
              + "' can only grow: it has "
              + new ByteSize(sizeBytes())
              + " and was asked to have "
              + new ByteSize(changed.live().sizeBytes())
              + "; to make it smaller, copy it to a new volume");
    }
    changed.live().requireWritable();
    boolean keepsCacheMode = CacheMode.of(changed.live()) == CacheMode.of(live());
    return new Volume(
        id,
        changed,
        created,
        version,
        lineage,
        keepsCacheMode ? status : status.withOtherCacheMode());
  }
}
