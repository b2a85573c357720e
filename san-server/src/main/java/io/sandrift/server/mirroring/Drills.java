package io.sandrift.server.mirroring;

import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.state.KeepRules;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.volume.api.mirrors.MirrorDrill;
import io.sandrift.volume.api.mirrors.MirrorView;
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
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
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
   * @param withLabels whether the clones get {@link DrillLabels}, or no labels
   */
  public MirrorDrill test(String name, String pointName, String suffix, boolean withLabels) {
    if (withLabels) {
      requireNoLabelledClones(name);
    }
    MirrorView.Point point = points.keepForDrill(name, pointName);
    Mirror mirror = records.named(name);
    Map<Volume, VolumeSpec> clones = new LinkedHashMap<>();
    for (Volume volume : site.findAll(mirror.allVolumes().toList())) {
      Optional<SnapshotPoint> snapshot = site.snapshot(volume, point.name());
      if (snapshot.isPresent()) {
        Labels labels = withLabels ? cloneLabels(mirror, point.name(), volume) : Labels.NONE;
        clones.put(volume, cloneSpec(volume, snapshot.get(), suffix, labels));
      }
    }
    clones.forEach((volume, spec) -> cloneVolume(volume, point.name(), spec));
    site.catchUp();
    site.standbys().announceOpening();
    return new MirrorDrill(
        name, point, clones.values().stream().map(spec -> spec.name().value()).toList());
  }

  /** A platform couldn't tell the clones of two tests apart. */
  private void requireNoLabelledClones(String mirror) {
    site.catchUp();
    if (site.cache().volumes().stream()
        .anyMatch(
            volume ->
                !volume.isDeleted()
                    && mirror.equals(volume.labels().values().get(DrillLabels.KEY)))) {
      throw MirrorException.refused(
          "mirror '%1$s' still has the labelled clones of an earlier test; delete those that 'sandrift volume list --label %2$s=%1$s' shows",
          mirror, DrillLabels.KEY);
    }
  }

  /** They come from the point, since a volume may have been relabelled, or have left, after it. */
  private static Labels cloneLabels(Mirror mirror, String point, Volume volume) {
    Labels labels =
        mirror
            .allVolumes()
            .filter(member -> member.id().equals(volume.id()))
            .findAny()
            .flatMap(member -> KeepRules.appearance(mirror.kept(), point, member.key()))
            .map(former -> new Labels(former.labels()))
            .orElse(volume.labels());
    try {
      return DrillLabels.ofClone(mirror.name(), labels);
    } catch (IllegalArgumentException e) {
      throw new MirrorException(
          MirrorException.Reason.INVALID,
          "the clone of volume '%s' can't have its labels with a prefix: %s"
              .formatted(volume.name(), e.getMessage()),
          e);
    }
  }

  private VolumeSpec cloneSpec(
      Volume volume, SnapshotPoint snapshot, String suffix, Labels labels) {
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
            .set(Labels.FIELD, labels.json()));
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
