package io.sandrift.server.mirroring;

import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.volume.catalog.CompanionZnodes;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.lineage.NewClone;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.mirroring.MirrorDrill;
import io.sandrift.volume.mirroring.MirrorView;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Tests a failover without stopping the mirror, by cloning a recovery point at the standby. Safe
 * for all threads; blocks.
 */
public final class Drills {
  private final Site site;
  private final MirrorRecords records;
  private final PointCommands points;

  Drills(Site site, MirrorRecords records, PointCommands points) {
    this.site = site;
    this.records = records;
    this.points = points;
  }

  /**
   * Clones all volumes of a point, for a drill.
   *
   * @param pointName empty for the newest
   */
  public MirrorDrill test(String name, String pointName, String suffix) {
    MirrorView.Point point = points.keepForDrill(name, pointName);
    Mirror mirror = records.named(name);
    Map<Volume, VolumeSpec> clones = new LinkedHashMap<>();
    for (Volume volume : site.findAll(mirror.allVolumes().toList())) {
      site.snapshot(volume, point.name())
          .ifPresent(snapshot -> clones.put(volume, cloneSpec(volume, snapshot, suffix)));
    }
    clones.forEach((volume, spec) -> cloneVolume(volume, point.name(), spec));
    site.catchUp();
    site.standbys().announceOpening();
    return new MirrorDrill(
        name, point, clones.values().stream().map(spec -> spec.name().value()).toList());
  }

  /** A clone gets no labels, by which a mirror or a platform would take it for the volume. */
  private VolumeSpec cloneSpec(Volume volume, SnapshotPoint snapshot, String suffix) {
    if (site.isDamaged(volume, snapshot)) {
      throw MirrorException.refused(
          "snapshot '%1$s:%2$s' may have lost data; wait for the next recovery point, or use it as it is with 'sandrift volume create NAME --from %1$s:%2$s --accept-loss'",
          volume.name(), snapshot.name());
    }
    VolumeName name;
    try {
      name = new VolumeName(volume.name() + suffix).requireUnreserved();
    } catch (IllegalArgumentException e) {
      throw new MirrorException(
          MirrorException.Reason.INVALID, e.getMessage() + "; choose another suffix", e);
    }
    if (site.catalog().find(name).isPresent()) {
      throw nameTaken(name);
    }
    return VolumeProperties.read(
        name,
        VolumeProperties.write(volume.spec())
            .put("sizeBytes", snapshot.sizeBytes())
            .without(Labels.FIELD));
  }

  private void cloneVolume(Volume volume, String point, VolumeSpec spec) {
    Function<CompanionZnodes, VolumeCatalog.Creation> creation =
        list ->
            site.snapshots()
                .clone(
                    volume.name(),
                    point,
                    new NewClone(spec, VolumeId.randomOfSecondKind(), list),
                    any -> {});
    if (!site.access().createCopy(site.access().of(volume.id()).isGuarded(), creation).created()) {
      throw nameTaken(spec.name());
    }
  }

  private static MirrorException nameTaken(VolumeName name) {
    return MirrorException.refused(
        "there is a volume '%s' already; delete the clones of the last test, or choose another suffix",
        name);
  }
}
