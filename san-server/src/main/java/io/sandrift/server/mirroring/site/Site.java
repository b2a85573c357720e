package io.sandrift.server.mirroring.site;

import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.CheckedClock;
import io.sandrift.server.hosting.InternalDisks;
import io.sandrift.server.hosting.snapshot.Holds;
import io.sandrift.server.hosting.snapshot.Snapshots;
import io.sandrift.server.hosting.standby.StandbyVolumes;
import io.sandrift.server.hosting.trash.Trash;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.iscsi.access.ImportMarks;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.server.mirroring.state.RecoveryPoint;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.VolumeTransitions;
import io.sandrift.volume.lineage.LineageDamage;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.Fullness;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * This cluster, as mirroring sees it from one server: the services that mirroring uses, and the
 * checks that it makes of the local volumes.
 *
 * <p>The checks find a mirror's volumes and the snapshots of its recovery points, and tell whether
 * those are intact. They also tell whether a volume's servers are nearly full, and whether all
 * servers are new enough for a change. Safe for all threads; a method may block unless it says
 * otherwise.
 *
 * @param admission gives a new standby volume this site's defaults, such as its number of copies
 * @param space the servers' used space; doesn't block
 */
public record Site(
    ServerId self,
    Membership membership,
    VolumeCatalog catalog,
    CatalogCache cache,
    VolumeTransitions transitions,
    Snapshots snapshots,
    InternalDisks disks,
    StandbyVolumes standbys,
    AccessLists access,
    HostAccess hosts,
    ImportMarks imports,
    Trash trash,
    UnaryOperator<VolumeSpec> admission,
    Supplier<ClusterSpace> space,
    CheckedClock clock) {

  public Instant now() {
    return clock.instant().truncatedTo(ChronoUnit.MILLIS);
  }

  /** Makes the methods that don't block see all earlier changes of the catalog. */
  public void catchUp() {
    cache.catchUp();
  }

  /** Empty if it is deleted. Doesn't block. */
  public Optional<Volume> find(VolumeId id) {
    return cache.volume(id).filter(volume -> !volume.isDeleted());
  }

  /** Leaves out the deleted ones. Doesn't block. */
  public List<Volume> findAll(List<MirroredVolume> volumes) {
    return volumes.stream().flatMap(volume -> find(volume.id()).stream()).toList();
  }

  /** Doesn't block. */
  public Volume require(Mirror mirror, VolumeId key) {
    return mirror
        .volume(key)
        .flatMap(volume -> find(volume.id()))
        .orElseThrow(
            () -> MirrorException.unavailable("a volume has just left mirror '%s'", mirror.name()));
  }

  /** See {@link RecoveryPoint.Part#losses}. Doesn't block. */
  public long losses(Volume volume) {
    return cache.map(volume.lineage()).map(map -> map.unpack().losses()).orElse(0L);
  }

  /**
   * A volume's snapshot in a recovery point. A user's snapshot of that name is none. Doesn't block.
   */
  public Optional<SnapshotPoint> snapshot(Volume volume, String point) {
    return cache
        .lineage(volume.lineage())
        .snapshot(volume.id(), point)
        .filter(snapshot -> snapshot.schedule().equals(Holds.MIRROR));
  }

  /** Whether a volume's snapshot in a point exists, and is known to be as it was taken. */
  public boolean isIntact(Mirror mirror, RecoveryPoint point, VolumeId key) {
    Volume volume = mirror.volume(key).flatMap(its -> find(its.id())).orElse(null);
    return volume != null
        && point.part(key).filter(part -> part.losses() == losses(volume)).isPresent()
        && snapshot(volume, point.name()).filter(its -> !isDamaged(volume, its)).isPresent();
  }

  public boolean isIntact(Mirror mirror, RecoveryPoint point) {
    return point.keys().stream().allMatch(key -> isIntact(mirror, point, key));
  }

  public boolean isDamaged(Volume volume, SnapshotPoint snapshot) {
    return damage(volume).affects(cache.lineage(volume.lineage()), snapshot);
  }

  public boolean isDamaged(Volume volume) {
    return damage(volume).affects(cache.lineage(volume.lineage()), volume.id());
  }

  private LineageDamage damage(Volume volume) {
    return snapshots.lineages().damage().read(volume.lineage());
  }

  /** One of the volume's servers that is fuller than this. Doesn't block. */
  public Optional<ServerId> serverAbove(Fullness.Level level, Volume volume) {
    Map<ServerId, ClusterSpace.Server> servers = space.get().servers();
    return cache.map(volume.lineage()).stream()
        .flatMap(map -> map.servers().stream())
        .filter(
            id ->
                servers.containsKey(id)
                    && Objects.requireNonNull(servers.get(id)).fullness().isAbove(level))
        .findFirst();
  }
}
