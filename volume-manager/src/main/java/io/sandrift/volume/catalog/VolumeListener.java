package io.sandrift.volume.catalog;

import java.util.Set;

/**
 * Receives notifications of created, changed and deleted volumes. It is called for one change at a
 * time, on the catalog's watch thread, and must not block for long.
 */
public interface VolumeListener {

  /**
   * All existing volumes have been reported by {@link #added}. Any other volume was deleted before
   * the watch began, and no other call reports that. Called once for each watch.
   */
  default void listed(Set<VolumeId> volumes) {}

  /** A volume exists: it is new, or it was there when the watch began. */
  void added(Volume volume);

  /** A volume's record changed; {@code before} and {@code now} have the same id. */
  void changed(Volume before, Volume now);

  /** A volume was deleted. */
  void removed(Volume volume);
}
