package io.sandrift.server.hosting;

import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the disk space of deleted volumes on this server. The data of a lineage (a volume with its
 * snapshots and clones) are freed once all of its volumes are deleted, and only if the catalog has
 * an explicit tombstone for it. A catalog that merely lacks a volume may be the wrong catalog. Runs
 * on {@link CatalogFollower}'s thread.
 */
final class DeletedVolumes {

  private static final Logger log = LoggerFactory.getLogger(DeletedVolumes.class);

  private final Disks disks;
  private final VolumeCatalog catalog;

  DeletedVolumes(Disks disks, VolumeCatalog catalog) {

    this.disks = disks;
    this.catalog = catalog;
  }

  /** Frees all lineages that the store has and the catalog doesn't. */
  void freeAllBut(Set<VolumeId> known) {
    disks.volumes().stream().filter(id -> !known.contains(id)).forEach(this::free);
  }

  void free(VolumeId id) {
    try {
      if (catalog.isDeleted(id)) {
        disks.delete(id);

      } else if (disks.allocatedBytes(id) > 0) {
        log.warn(
            "The store holds {} of volume {}, which the catalog neither lists nor knows to be"
                + " deleted; it is kept. Is zookeeper.connect the ensemble that it was created in?"
                + " If so, see 'Restoring a data directory' in the manual for how to free it",
            new ByteSize(disks.allocatedBytes(id)),
            id);
      }
    } catch (CatalogException | StoreException e) {
      log.warn("Volume {} is freed at the next start: {}", id, e.getMessage());
    }
  }

  /**
   * Frees the lineages that are marked as deleted.
   *
   * @param online lineages that are still open; their sessions may write until the catalog's
   *     notification arrives and withdraws them
   * @return false if some data aren't freed yet
   */
  boolean freeMarked(DeletionMarks marks, Set<VolumeId> online) {
    // Once the marks are removed, an absent disk would keep its data of these lineages forever.
    boolean areAllWorking = disks.areAllWorking();
    Set<VolumeId> here = new HashSet<>(disks.volumes());
    here.addAll(online);
    for (VolumeId id : marks.deletedAmong(here)) {
      if (online.contains(id)) {
        return false;
      }
      try {
        disks.delete(id);

      } catch (StoreException e) {
        log.warn("Deleted volume {} isn't free yet: {}", id, e.getMessage());
        return false;
      }
    }
    return areAllWorking && disks.areAllWorking();
  }
}
