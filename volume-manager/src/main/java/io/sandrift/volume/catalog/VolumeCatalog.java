package io.sandrift.volume.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The volumes that exist, for the whole cluster. Safe to call from any thread; every call but
 * {@link #watch} may wait for ZooKeeper and throws {@link CatalogException} when it doesn't answer.
 */
public interface VolumeCatalog {

  /** Creates a volume, or finds the one that has its name. */
  Creation create(VolumeSpec spec);

  /** The volume of that name. */
  Optional<Volume> find(VolumeName name);

  /** All volumes, by name. */
  List<Volume> list();

  /** The names of all volumes, in one request. */
  default Set<VolumeName> names() {
    return list().stream().map(Volume::name).collect(Collectors.toUnmodifiableSet());
  }

  /** A number that changes with each creation and deletion; cheap to read. */
  default long listVersion() {
    return names().hashCode();
  }

  /**
   * Changes {@linkplain LiveProperties what may change} while a volume is in use; nothing happens
   * if it is so already. Replicas and min-in-sync change for all volumes of its lineage.
   *
   * @param changes a JSON object with the properties that change
   * @return the volume as it is now; empty if there is none of that name
   * @throws IllegalArgumentException if the volume would be smaller, or can't be so
   */
  Optional<Volume> change(VolumeName name, JsonNode changes);

  /** {@link #change Changes} the size alone. */
  default Optional<Volume> grow(VolumeName name, long newSizeBytes) {
    return change(name, JsonNodeFactory.instance.objectNode().put("sizeBytes", newSizeBytes));
  }

  /**
   * Deletes a volume with all that ZooKeeper holds of it; each server that has extents of it frees
   * them when it hears of it. Its snapshots go with it; clones stay, and so do the data that they
   * show.
   *
   * @return the volume that is gone; empty if there was none of that name
   */
  Optional<Volume> delete(VolumeName name);

  /**
   * Whether the volume was deleted, which is more than that it isn't there: a server frees extents
   * only on this word, never because a catalog that may be the wrong one, or an empty one, doesn't
   * list the volume. The id of a lineage's first volume counts as deleted only with its last one.
   */
  boolean isDeleted(VolumeId id);

  /**
   * Tells the listener of every volume that exists, then of each change. One that is told already
   * hears all of that anew, and nothing twice after that.
   */
  void watch(VolumeListener listener);

  /**
   * The end of {@link #create}.
   *
   * @param created false if a volume of that name existed; it is {@code volume} then, whatever its
   *     spec
   */
  record Creation(Volume volume, boolean created) {}
}
