package io.sandrift.server.admin.volumes;

import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.query.NamedLineage;
import io.sandrift.server.admin.query.Snapshot;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.mirror.CatalogMirror;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Finds volumes' relatives and snapshots. Safe for all threads; blocks on ZooKeeper. */
public final class LineageLookup {

  private final VolumeCatalog catalog;
  private final Function<VolumeId, Lineage> one;
  private final Function<VolumeId, List<Volume>> membersOf;

  /** Given the catalog's list, which was just read. */
  private final Function<List<Volume>, Function<Volume, NamedLineage>> ofListed;

  /** Finds them in memory, with one request to catch up. */
  public LineageLookup(VolumeCatalog catalog, CatalogMirror mirror) {
    this.catalog = catalog;
    this.one =
        id -> {
          mirror.catchUp();
          return mirror.lineage(id);
        };
    this.membersOf = mirror::volumesOf;
    this.ofListed = listed -> volume -> family(volume, mirror.lineage(volume.lineage()));
  }

  /**
   * @param one reads a lineage
   * @param all reads those that aren't plain
   */
  public LineageLookup(
      VolumeCatalog catalog, Function<VolumeId, Lineage> one, Supplier<List<Lineage>> all) {
    this.catalog = catalog;
    this.one = one;
    this.membersOf =
        id -> catalog.list().stream().filter(other -> other.lineage().equals(id)).toList();
    this.ofListed = listed -> grouped(listed, all.get());
  }

  NamedLineage of(Volume volume) {
    return family(volume, one.apply(volume.lineage()));
  }

  /** The family of each volume that the catalog has just listed. */
  Function<Volume, NamedLineage> ofAll(List<Volume> volumes) {
    return ofListed.apply(volumes);
  }

  /** The result has a member even if the last volume was deleted just now. */
  private NamedLineage family(Volume volume, Lineage lineage) {
    List<Volume> members = membersOf.apply(lineage.id());
    return new NamedLineage(lineage, members.isEmpty() ? List.of(volume) : members);
  }

  private static Function<Volume, NamedLineage> grouped(List<Volume> volumes, List<Lineage> all) {
    Map<VolumeId, Lineage> lineages =
        all.stream().collect(Collectors.toMap(Lineage::id, lineage -> lineage));
    Map<VolumeId, List<Volume>> members =
        volumes.stream().collect(Collectors.groupingBy(Volume::lineage));
    return volume ->
        new NamedLineage(
            lineages.getOrDefault(volume.lineage(), Lineage.plain(volume.lineage())),
            Objects.requireNonNull(members.get(volume.lineage())));
  }

  /** In the order of their keys. */
  public List<Snapshot> snapshots() {
    List<Volume> volumes = catalog.list();
    Function<Volume, NamedLineage> families = ofAll(volumes);
    return volumes.stream()
        .flatMap(volume -> families.apply(volume).snapshotsOf(volume).stream())
        .toList();
  }

  /**
   * @throws Problem 404
   */
  public Volume volume(String name) {
    return VolumesResource.find(name, catalog);
  }

  /**
   * @throws Problem 404
   */
  public List<Snapshot> snapshotsOf(String name) {
    Volume volume = volume(name);
    return of(volume).snapshotsOf(volume);
  }

  /**
   * @throws Problem 404
   */
  public Snapshot snapshot(String text) {
    SnapshotName name;
    try {
      name = SnapshotName.parse(text);
    } catch (IllegalArgumentException e) {
      throw new Problem(404, String.valueOf(e.getMessage()));
    }
    return snapshotsOf(name.volume().value()).stream()
        .filter(snapshot -> snapshot.point().name().equals(name.name()))
        .findAny()
        .orElseThrow(
            () ->
                new Problem(
                    404,
                    "there is no snapshot '%s'; 'sandrift snapshot list %s' shows what there is"
                        .formatted(name, name.volume())));
  }
}
