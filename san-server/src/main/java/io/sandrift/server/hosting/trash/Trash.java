package io.sandrift.server.hosting.trash;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeRefusal;
import io.sandrift.volume.catalog.VolumeTransitions;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.mirror.CatalogMirror;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster's trash. Safe for all threads; blocks on ZooKeeper, and throws {@link VolumeRefusal}
 * or {@link CatalogException}.
 */
public final class Trash {
  private static final Logger log = LoggerFactory.getLogger(Trash.class);

  private final VolumeTransitions transitions;
  private final Lineages lineages;
  private final CatalogMirror mirror;
  private final Duration retention;
  private final Runnable requireCurrentCatalog;
  private final Consumer<VolumeId> onPurged;

  /**
   * @param retention zero turns the trash off
   * @param requireCurrentCatalog throws while ZooKeeper may have been restored from a backup, which
   *     could list a volume as trashed that was restored since
   * @param onPurged removes what is kept under a volume's id
   */
  public Trash(
      VolumeTransitions transitions,
      Lineages lineages,
      CatalogMirror mirror,
      Duration retention,
      Runnable requireCurrentCatalog,
      Consumer<VolumeId> onPurged) {
    this.transitions = transitions;
    this.lineages = lineages;
    this.mirror = mirror;
    this.retention = retention;
    this.requireCurrentCatalog = requireCurrentCatalog;
    this.onPurged = onPurged;
  }

  public Duration retention() {
    return retention;
  }

  /** The volumes that can be restored, the longest deleted first. */
  public List<Volume> list() {
    mirror.catchUp();
    return PurgeRules.oldestFirst(mirror.deleted());
  }

  /**
   * Deletes a volume.
   *
   * @param isFinal whether to bypass the trash
   * @param keepsSnapshots whether its snapshots outlive it
   * @return the volume, if it still has a record
   */
  public Optional<Volume> delete(Volume volume, boolean isFinal, boolean keepsSnapshots) {
    if (volume.isDeleted()) {
      requireCurrentCatalog.run();
    }
    boolean bypasses = isFinal || retention.isZero() || volume.isBeingCopied();
    if (volume.isDeleted() || (bypasses && !keepsSnapshots)) {
      return end(volume, keepsSnapshots);
    }
    Volume trashed =
        transitions.trash(volume, bypasses ? Duration.ZERO : retention, keepsSnapshots);
    return bypasses ? end(trashed, true) : Optional.of(trashed);
  }

  /**
   * Frees a deleted volume's data, apart from the snapshots that it keeps. Does nothing if it was
   * restored meanwhile.
   *
   * @param why for the log
   * @return false if it was restored
   */
  public boolean purge(Volume deleted, String why) {
    requireCurrentCatalog.run();
    try {
      end(deleted, deleted.deletion().keepsSnapshots());
      log.info("Deleted volume '{}' is purged: {}", deleted.name(), why);
      return true;
    } catch (VolumeRefusal e) {
      log.debug("Volume '{}' isn't purged: {}", deleted.name(), e.getMessage());
      return false;
    }
  }

  /** Purges a lineage's oldest volume in the trash; false if it has none there. */
  public boolean giveWayIn(VolumeId lineage) {
    Optional<Volume> oldest =
        list().stream().filter(volume -> volume.lineage().equals(lineage)).findFirst();
    oldest.ifPresent(volume -> purge(volume, "its relatives have reached a limit"));
    return oldest.isPresent();
  }

  /**
   * Purges the lineages that are wholly in the trash and have copies at a server. The copies of
   * other lineages would stay there anyway.
   */
  public void giveWayAt(ServerId server) {
    List<Volume> there =
        list().stream()
            .filter(volume -> PurgeRules.isWhollyInTrash(mirror.volumesOf(volume.lineage())))
            .filter(
                volume ->
                    mirror
                        .map(volume.lineage())
                        .filter(map -> map.replicasAt(server) > 0)
                        .isPresent())
            .toList();
    there.forEach(volume -> purge(volume, "server " + server + " is being removed"));
    mirror.catchUp();
  }

  private Optional<Volume> end(Volume volume, boolean keepsSnapshots) {
    if (keepsSnapshots && PurgeRules.hasSnapshots(lineages.read(volume.lineage()), volume)) {
      lineages.release(volume);
      return Optional.of(volume);
    }
    transitions.purge(volume);
    onPurged.accept(volume.id());
    return Optional.empty();
  }
}
