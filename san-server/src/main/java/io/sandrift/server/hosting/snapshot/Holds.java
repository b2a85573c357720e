package io.sandrift.server.hosting.snapshot;

import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.PendingCopy;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Finds out what still needs a snapshot (its {@link Hold}s), and deletes snapshots only if nothing
 * does. Safe for all threads; blocks.
 *
 * <p>A hold has no record of its own. A clone, a job or a standby names its snapshot in its own
 * record, so the hold begins and ends with its holder, whichever release wrote that record.
 *
 * <p>A deletion reads the lineage, then the holders, and commits only if the lineage is unchanged.
 * So a holder must exist before its snapshot does, as a job does, or be created in a transaction
 * that changes the lineage, as a clone is.
 */
public final class Holds {

  /** What the snapshots of backups and standbys have in place of a schedule's name. */
  public static final String BACKUP = SnapshotPoint.BACKUP;

  /** What the recovery points of mirrors have in place of a schedule's name. */
  public static final String MIRROR = SnapshotPoint.MIRROR;

  /** A volume's id is a UUID of version 8, which common tools don't make. */
  private static final Pattern CLONE_HELPER =
      Pattern.compile("clone-\\p{XDigit}{8}-\\p{XDigit}{4}-8\\p{XDigit}{3}-[-\\p{XDigit}]{17}");

  private static final Logger log = LoggerFactory.getLogger(Holds.class);

  /** Finds the holds of one or more kinds on a snapshot. */
  @FunctionalInterface
  public interface Holders {
    /**
     * @param isFresh whether the answer must include every completed change; if not, it must come
     *     from memory
     */
    List<Hold> of(Volume volume, SnapshotPoint snapshot, boolean isFresh);
  }

  private final CatalogCache catalogCache;
  private final Lineages lineages;
  private final List<Holders> others = new CopyOnWriteArrayList<>();

  public Holds(CatalogCache catalogCache, Lineages lineages) {
    this.catalogCache = catalogCache;
    this.lineages = lineages;
  }

  Lineages lineages() {
    return lineages;
  }

  /**
   * Registers a source of holds from a higher layer, such as backups. Call this before any snapshot
   * is swept.
   */
  public void add(Holders holders) {
    others.add(holders);
  }

  /**
   * Whether the servers took the snapshot for their own use, so that it is deleted when its last
   * hold ends.
   */
  public static boolean isHelper(SnapshotPoint snapshot) {
    return snapshot.isOfBackupOrMirror() || isHelperName(snapshot.name(), snapshot.volume());
  }

  /** A mirror replaces its snapshots twice a minute, which would flood the log. */
  static Level logLevel(String schedule) {
    return schedule.equals(MIRROR) ? Level.DEBUG : Level.INFO;
  }

  /** Whether a snapshot of the volume is named after another volume, as that for a clone is. */
  public static boolean isHelperName(String name, VolumeId volume) {
    return CLONE_HELPER.matcher(name).matches() && !name.endsWith("-" + volume);
  }

  /** The holds of the independent clones among these volumes, found without blocking. */
  public static Holders ofClones(List<Volume> volumes) {
    List<Volume> clones = volumes.stream().filter(Volume::isBeingCopied).toList();
    return (volume, snapshot, isFresh) ->
        clones.stream()
            .filter(
                clone -> {
                  PendingCopy copy = Objects.requireNonNull(clone.status().copy());
                  return !copy.hasCopiedAll()
                      && copy.lineage().equals(volume.lineage())
                      && copy.point() == snapshot.number();
                })
            .map(clone -> new Hold(Hold.Kind.CLONE, clone.name().value()))
            .toList();
  }

  /** All holders, with the clones that this server knows. Doesn't block. */
  public Holders holders() {
    Holders clones = ofClones(catalogCache.volumes());
    return (volume, snapshot, isFresh) ->
        Stream.concat(Stream.of(clones), others.stream())
            .flatMap(each -> each.of(volume, snapshot, isFresh).stream())
            .toList();
  }

  /**
   * @throws LineageException if the snapshot has such a hold
   */
  public void requireNone(Volume volume, SnapshotPoint snapshot, Predicate<Hold> which) {
    catalogCache.catchUp();
    for (Hold hold : holders().of(volume, snapshot, true)) {
      if (which.test(hold)) {
        throw hold.refusal(new SnapshotName(volume.name(), snapshot.name()));
      }
    }
  }

  /**
   * @throws LineageException if a snapshot of the volume has a hold of that kind
   */
  public void requireNone(Volume volume, Hold.Kind kind) {
    for (SnapshotPoint snapshot : lineages.read(volume.lineage()).snapshotsOf(volume.id())) {
      if (isHelper(snapshot)) {
        requireNone(volume, snapshot, hold -> hold.kind() == kind);
      }
    }
  }

  void delete(SnapshotName name) {
    lineages.delete(name, (volume, point) -> requireNone(volume, point, Hold::refusesDeletion));
  }

  /** Deletes those of a volume's helper snapshots that nobody holds, unless they are published. */
  public void sweep(Volume volume, Predicate<SnapshotPoint> which) {
    for (SnapshotPoint seen : lineages.read(volume.lineage()).snapshotsOf(volume.id())) {
      if (isHelper(seen) && which.test(seen)) {
        try {
          lineages.delete(
              new SnapshotName(volume.name(), seen.name()),
              (now, snapshot) -> {
                if (!snapshot.equals(seen)) {
                  throw new LineageException(LineageException.Reason.BUSY, "it has changed");
                }
                requireNone(now, snapshot, any -> true);
              });
          log.atLevel(logLevel(seen.schedule()))
              .log("Snapshot '{}:{}' is deleted: nothing holds it", volume.name(), seen.name());
        } catch (LineageException e) {
          log.debug("Snapshot '{}:{}' stays: {}", volume.name(), seen.name(), e.getMessage());
        }
      }
    }
  }
}
