package io.sandrift.server.admin.volumes;

import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.query.NamedLineage;
import io.sandrift.server.admin.query.Snapshot;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.text.Words;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Looks up volumes, their snapshots and their related clones by name for the admin API, including
 * the snapshots that deleted volumes have kept. Safe for all threads; blocks on ZooKeeper.
 */
public final class LineageLookup {

  private final VolumeCatalog catalog;
  private final Runnable catchUp;
  private final Function<VolumeId, Lineage> lineages;
  private final Function<VolumeId, List<Volume>> membersOf;

  /**
   * @param catchUp brings the two functions, which answer from memory, up to date
   */
  public LineageLookup(
      VolumeCatalog catalog,
      Runnable catchUp,
      Function<VolumeId, Lineage> lineages,
      Function<VolumeId, List<Volume>> membersOf) {
    this.catalog = catalog;
    this.catchUp = catchUp;
    this.lineages = lineages;
    this.membersOf = membersOf;
  }

  NamedLineage of(Volume volume) {
    catchUp.run();
    return ofListed(volume);
  }

  /**
   * The family of a volume that the catalog has just listed. It has a member even if the last
   * volume was deleted just now.
   */
  NamedLineage ofListed(Volume volume) {
    Lineage lineage = lineages.apply(volume.lineage());
    List<Volume> members = membersOf.apply(lineage.id());
    return new NamedLineage(lineage, members.isEmpty() ? List.of(volume) : members);
  }

  /** In the order of their keys, without those in the trash. */
  public List<Snapshot> snapshots() {
    return snapshotsOf(volume -> !volume.isUnusable());
  }

  private List<Snapshot> snapshotsOf(Predicate<Volume> which) {
    return catalog.list().stream()
        .filter(which)
        .flatMap(volume -> ofListed(volume).snapshotsOf(volume).stream())
        .toList();
  }

  /**
   * @throws Problem 404
   */
  public Volume volume(String name) {
    return VolumesResource.find(name, catalog);
  }

  /**
   * The snapshots of the volume of that name. While there is none, the name stands for the deleted
   * volumes that had it, and have kept their snapshots.
   *
   * @throws Problem 404
   */
  public List<Snapshot> snapshotsOf(String text) {
    VolumeName name = VolumesResource.name(text);
    return findSnapshotsOf(name).orElseThrow(() -> VolumesResource.missing(name));
  }

  private Optional<List<Snapshot>> findSnapshotsOf(VolumeName name) {
    return catalog
        .find(name)
        .filter(volume -> !volume.isUnusable())
        .map(volume -> of(volume).snapshotsOf(volume))
        .or(() -> Optional.of(keptBy(name)).filter(kept -> !kept.isEmpty()));
  }

  private List<Snapshot> keptBy(VolumeName formerName) {
    return snapshotsOf(volume -> isKept(volume) && volume.deletion().name().equals(formerName));
  }

  private static boolean isKept(Volume volume) {
    return volume.isDeleted() && !volume.isUnusable();
  }

  /**
   * Empty if no snapshot has that name, or if several deleted volumes have kept one.
   *
   * @throws Problem 404 if it is no snapshot's name
   */
  Optional<Snapshot> findSnapshot(String text) {
    SnapshotName name = parse(text);
    List<Snapshot> found = named(findSnapshotsOf(name.volume()).orElse(List.of()), name);
    return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
  }

  /**
   * @throws Problem 404, or 409 if several deleted volumes have kept a snapshot of that name
   */
  public Snapshot snapshot(String text) {
    return findSnapshot(text).orElseThrow(() -> notFound(parse(text)));
  }

  private Problem notFound(SnapshotName name) {
    List<SnapshotName> kept =
        named(keptBy(name.volume()), name).stream().map(Snapshot::name).toList();
    boolean hasVolume = catalog.find(name.volume()).isPresent();
    if (kept.isEmpty()) {
      return hasVolume
          ? new Problem(
              404,
              "there is no snapshot '%s'; 'sandrift snapshot list %s' shows what there is"
                  .formatted(name, name.volume()))
          : VolumesResource.missing(name.volume());
    }
    return hasVolume
        ? new Problem(
            404,
            "volume '%s' has no snapshot '%s'; that of an earlier volume is named %s"
                .formatted(name.volume(), name.name(), Words.listed(kept)))
        : new Problem(
            409,
            "ambiguous-name",
            "several deleted volumes have kept a snapshot '%s'; name one of %s"
                .formatted(name, Words.listed(kept)));
  }

  /**
   * Gives the names to show for these snapshots. A deleted volume's snapshot keeps its former name
   * as long as that finds it, and else has the volume's reserved name.
   */
  public Function<Snapshot, SnapshotName> shownNames(List<Snapshot> snapshots) {
    if (snapshots.stream().noneMatch(snapshot -> snapshot.volume().isDeleted())) {
      return Snapshot::name;
    }
    Set<VolumeName> taken = catalog.list().stream().map(Volume::name).collect(Collectors.toSet());
    Map<SnapshotName, Long> counts =
        snapshotsOf(LineageLookup::isKept).stream()
            .collect(Collectors.groupingBy(LineageLookup::formerName, Collectors.counting()));
    return snapshot -> {
      SnapshotName former = formerName(snapshot);
      return !taken.contains(former.volume()) && counts.getOrDefault(former, 0L) == 1
          ? former
          : snapshot.name();
    };
  }

  private static SnapshotName formerName(Snapshot snapshot) {
    Volume volume = snapshot.volume();
    return new SnapshotName(
        volume.isDeleted() ? volume.deletion().name() : volume.name(), snapshot.point().name());
  }

  private static List<Snapshot> named(List<Snapshot> snapshots, SnapshotName name) {
    return snapshots.stream().filter(each -> each.point().name().equals(name.name())).toList();
  }

  private static SnapshotName parse(String text) {
    return Problem.checked(404, () -> SnapshotName.parse(text));
  }
}
