package io.sandrift.server.mirroring.site;

import io.sandrift.server.hosting.snapshot.Holds;
import io.sandrift.server.iscsi.access.ImportMark;
import io.sandrift.server.iscsi.access.MarkRules;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirrorRules;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.server.mirroring.state.Names;
import io.sandrift.server.mirroring.state.PointRules;
import io.sandrift.server.mirroring.state.RecoveryPoint;
import io.sandrift.volume.catalog.LabelSelector;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.mirroring.MirrorRole;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses the volumes of an active mirror, and takes its recovery points. */
public record SourceVolumes(Site site, MirrorRecords records) {

  /** The mirror without its deleted volumes, and with those that have its label now. */
  public Mirror withCurrentVolumes(Mirror mirror) {
    if (!mirror.is(MirrorRole.ACTIVE)) {
      return mirror;
    }
    return mirror.settings().label().isEmpty()
        ? withVolumes(mirror, site.findAll(mirror.volumes()))
        : withVolumes(mirror, labelled(mirror));
  }

  /** A volume joins once it is complete, and only if it has no other mirror. */
  private List<Volume> labelled(Mirror mirror) {
    LabelSelector selector = LabelSelector.parse(mirror.settings().label());
    Set<VolumeId> own = ids(mirror.volumes().stream());
    Set<VolumeId> taken = ids(records.cached().stream().flatMap(Mirror::allVolumes));
    return site.cache().volumes().stream()
        .filter(volume -> !volume.isDeleted() && selector.matches(volume.labels()))
        .filter(
            volume ->
                own.contains(volume.id())
                    || (!taken.contains(volume.id())
                        && !volume.isBeingCopied()
                        && site.imports().cached(volume.id()).isEmpty()))
        .sorted(Comparator.comparing(Volume::name))
        .toList();
  }

  private static Set<VolumeId> ids(Stream<MirroredVolume> volumes) {
    return volumes.map(MirroredVolume::id).collect(Collectors.toSet());
  }

  /** Volumes that stay keep their keys and their order. */
  public Mirror withVolumes(Mirror mirror, List<Volume> wanted) {
    if (wanted.size() > Mirror.MAX_VOLUMES) {
      throw MirrorException.refused(
          "mirror '%s' would have %d volumes, and the limit is %d; divide them among several mirrors",
          mirror.name(), wanted.size(), Mirror.MAX_VOLUMES);
    }
    List<VolumeId> ids = wanted.stream().map(Volume::id).toList();
    Set<VolumeId> known = ids(mirror.volumes().stream());
    List<MirroredVolume> volumes =
        Stream.concat(
                mirror.volumes().stream().filter(volume -> ids.contains(volume.id())),
                ids.stream()
                    .filter(id -> !known.contains(id))
                    .map(id -> new MirroredVolume(id, id, "")))
            .toList();
    return mirror.change(draft -> draft.volumes = volumes);
  }

  /**
   * Takes a point of all volumes, and adds it to the record. At a site that is closing or demoted,
   * it becomes the final point, so the hosts must have been fenced.
   *
   * <p>It ignores the servers' free space, since it lets the point before it be deleted.
   */
  public Mirror takePoint(Mirror seen) {
    Instant asOf = site.now();
    String name = Names.newPoint(seen.id(), asOf);
    Mirror mirror = records.edit(seen, draft -> draft.pendingPoint = name);
    site.catchUp();
    List<MirroredVolume> members =
        mirror.volumes().stream().filter(volume -> site.find(volume.id()).isPresent()).toList();
    // Read first, so that a loss during the cut counts against the point.
    List<RecoveryPoint.Part> parts =
        members.stream()
            .map(
                each ->
                    new RecoveryPoint.Part(
                        each.key(), site.losses(site.require(mirror, each.key()))))
            .toList();
    Predicate<Mirror> isWanted = now -> now.pendingPoint().equals(name);
    if (!members.isEmpty()) {
      site.snapshots()
          .takeIf(
              records.whileTrue(mirror, isWanted),
              site.findAll(members),
              name,
              Holds.MIRROR,
              this::requireComplete);
    }
    RecoveryPoint point = new RecoveryPoint(name, asOf, parts);
    return records.change(
        mirror,
        now -> {
          if (now.point(name).isPresent()) {
            return now;
          }
          if (!isWanted.test(now)) {
            throw MirrorException.superseded(now.name());
          }
          return now.in(MirrorRules.closed(now.site(), name), site.now())
              .change(
                  draft -> {
                    draft.pendingPoint = "";
                    draft.points = PointRules.adding(now.points(), point);
                  });
        });
  }

  /** Refuses a volume that is being imported or restored. */
  public void requireComplete(Volume volume) {
    Optional<ImportMark> mark = site.imports().read(volume.id());
    MarkRules.require(
        volume.name(),
        mark.filter(its -> its.kind() != ImportMark.Kind.MIRROR),
        MarkRules.Action.COPY);
  }
}
