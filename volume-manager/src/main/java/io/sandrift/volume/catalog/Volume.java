package io.sandrift.volume.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.Objects;

/**
 * A volume as the catalog holds it.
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
    return new Volume(id, changed, created, version, lineage, status);
  }
}
