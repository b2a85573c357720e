package io.sandrift.volume.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The cluster-wide catalog of volumes, which creates, finds, changes, deletes and watches their
 * records. Safe to call from any thread. Every call but {@link #watch} may wait for ZooKeeper, and
 * throws {@link CatalogException} when it doesn't answer.
 */
public interface VolumeCatalog {

  /** Creates a volume, or returns the existing volume of that name. */
  Creation create(VolumeSpec spec);

  /** The volume of that name. */
  Optional<Volume> find(VolumeName name);

  /** The volume with that {@linkplain Volume#key key}. */
  default Optional<Volume> findByKey(VolumeName key) {
    return list().stream().filter(volume -> volume.key().equals(key)).findAny();
  }

  /** The volume whose target's iSCSI name ends in that. */
  default Optional<Volume> findByTarget(VolumeName target) {
    return list().stream().filter(volume -> volume.status().target().equals(target)).findAny();
  }

  /** All volumes by name, including the {@linkplain Volume#isDeleted deleted} ones. */
  List<Volume> list();

  /** The names of the volumes that are not deleted. */
  default Set<VolumeName> names() {
    return list().stream()
        .filter(volume -> !volume.isDeleted())
        .map(Volume::name)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** The keys of all volumes, in one request. */
  default Set<VolumeName> keys() {
    return list().stream().map(Volume::key).collect(Collectors.toUnmodifiableSet());
  }

  /** A number that changes with each creation and deletion; cheap to read. */
  default long listVersion() {
    return keys().hashCode();
  }

  /**
   * Changes {@linkplain LiveProperties the live properties} of a volume; does nothing if they
   * already have these values. Replicas and min-in-sync change for all volumes of its lineage.
   *
   * @param changes a JSON object with the properties that change
   * @return the volume as it is now; empty if there is none of that name
   * @throws IllegalArgumentException if the volume would shrink, or the resulting properties are
   *     invalid
   */
  Optional<Volume> change(VolumeName name, JsonNode changes);

  /**
   * Changes the volume that the caller has read, and never another volume that has since taken its
   * name.
   */
  default Optional<Volume> change(Volume seen, JsonNode changes) {
    return find(seen.name())
        .filter(now -> now.id().equals(seen.id()))
        .flatMap(now -> change(now.name(), changes));
  }

  /** {@link #change Changes} the size alone. */
  default Optional<Volume> grow(VolumeName name, long newSizeBytes) {
    return change(name, JsonNodeFactory.instance.objectNode().put("sizeBytes", newSizeBytes));
  }

  /**
   * Deletes a volume and all its znodes, bypassing the trash. Each server frees the volume's
   * extents when it learns of the deletion. The volume's snapshots are deleted too; clones stay,
   * and so do the data that they show.
   *
   * @return the deleted volume; empty if there was none of that name
   * @throws VolumeRefusedException if it is protected
   */
  Optional<Volume> delete(VolumeName name);

  /**
   * Whether the volume was deleted, as opposed to merely not being listed. A server frees extents
   * only if this is true, because a catalog that doesn't list the volume may be the wrong catalog,
   * or empty. The id of a lineage's first volume counts as deleted only once the lineage's last
   * volume is deleted.
   */
  boolean isDeleted(VolumeId id);

  /**
   * Notifies the listener of every existing volume, and then of each change. A listener that is
   * already registered gets all existing volumes again, but gets later changes only once.
   */
  void watch(VolumeListener listener);

  /**
   * The result of {@link #create}.
   *
   * @param created false if a volume of that name existed; {@code volume} is then the existing
   *     volume, whatever its spec
   */
  record Creation(Volume volume, boolean created) {}
}
