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
import io.sandrift.server.mirroring.state.SourceTraits;
import io.sandrift.volume.catalog.LabelSelector;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.mirroring.MirrorRole;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses the volumes of an active mirror, and takes its recovery points. */
public record SourceVolumes(Site site, MirrorRecords records) {

  /** More would make the record too large. */
  private static final int MAX_FOREIGN = 4096;

  /** The mirror with the volumes that are {@linkplain #choice chosen} now. */
  public Mirror withCurrentVolumes(Mirror mirror) {
    if (!mirror.is(MirrorRole.ACTIVE)) {
      return mirror;
    }
    List<MirroredVolume> trashed =
        known(mirror)
            .filter(member -> mirror.settings().label().isEmpty())
            .filter(
                member -> site.cache().volume(member.id()).filter(Volume::isInTrash).isPresent())
            .limit(Mirror.MAX_VOLUMES)
            .toList();
    return withVolumes(mirror, choice(mirror).volumes()).change(draft -> draft.trashed = trashed);
  }

  /**
   * The mirror as this site is promoted. The other site has chosen its label, so the volumes that
   * have that label here by chance must not be copied there, nor closed by the next demotion.
   */
  public Mirror withForeignVolumes(Mirror mirror) {
    if (mirror.settings().label().isEmpty()) {
      return mirror;
    }
    Set<VolumeId> members = mirror.allVolumes().map(MirroredVolume::id).collect(Collectors.toSet());
    List<VolumeId> foreign =
        labelled(mirror).stream()
            .map(Volume::id)
            .filter(id -> !members.contains(id))
            .limit(MAX_FOREIGN)
            .toList();
    return mirror.change(draft -> draft.foreign = foreign);
  }

  /**
   * The volumes that the administrator has chosen.
   *
   * @param leftOut those that have the label and can't join, apart from standbys
   */
  public record Choice(List<Volume> volumes, List<Volume> leftOut) {}

  /**
   * The named volumes that aren't deleted, or those that have the label. A volume joins once it is
   * complete, and only if it has no other mirror. Doesn't block.
   */
  public Choice choice(Mirror mirror) {
    if (!mirror.is(MirrorRole.ACTIVE)) {
      return new Choice(site.findAll(mirror.volumes()), List.of());
    }
    if (mirror.settings().label().isEmpty()) {
      return new Choice(
          site.findAll(known(mirror).toList()).stream()
              .filter(volume -> canBeIn(mirror, volume))
              .limit(Mirror.MAX_VOLUMES)
              .toList(),
          List.of());
    }
    Map<Boolean, List<Volume>> byFit =
        labelled(mirror).stream().collect(Collectors.groupingBy(volume -> canBeIn(mirror, volume)));
    return new Choice(
        byFit.getOrDefault(true, List.of()),
        byFit.getOrDefault(false, List.of()).stream()
            .filter(
                volume ->
                    site.imports().cached(volume.id()).filter(ImportMark::isOfStandby).isEmpty())
            .toList());
  }

  /** See {@link SourceTraits#outline}. Doesn't block. */
  String outline(Mirror mirror, List<Volume> chosen) {
    return SourceTraits.outline(
        chosen.stream()
            .collect(
                Collectors.toMap(
                    volume -> member(mirror, volume.id()).key(), site.hosts()::traitsOf)));
  }

  private List<Volume> labelled(Mirror mirror) {
    LabelSelector selector = LabelSelector.parse(mirror.settings().label());
    return site.cache().volumes().stream()
        .filter(volume -> !volume.isDeleted() && selector.matches(volume.labels()))
        .sorted(Comparator.comparing(Volume::name))
        .toList();
  }

  private boolean canBeIn(Mirror mirror, Volume volume) {
    return mirror.volumes().stream().anyMatch(member -> member.id().equals(volume.id()))
        || (records.having(volume).isEmpty()
            && !mirror.foreign().contains(volume.id())
            && !volume.isBeingCopied()
            && site.imports().cached(volume.id()).isEmpty());
  }

  private static Stream<MirroredVolume> known(Mirror mirror) {
    return Stream.concat(mirror.volumes().stream(), mirror.trashed().stream());
  }

  private static MirroredVolume member(Mirror mirror, VolumeId id) {
    return known(mirror)
        .filter(member -> member.id().equals(id))
        .findFirst()
        .orElseGet(() -> MirroredVolume.of(freeKey(mirror, id), id));
  }

  /** A volume that was released from this mirror has an id that may still be another one's key. */
  private static VolumeId freeKey(Mirror mirror, VolumeId wanted) {
    return Stream.concat(mirror.allVolumes(), mirror.trashed().stream())
            .anyMatch(member -> member.key().equals(wanted))
        ? freeKey(
            mirror,
            new VolumeId(
                UUID.nameUUIDFromBytes(wanted.toString().getBytes(StandardCharsets.US_ASCII))))
        : wanted;
  }

  /** Volumes that stay keep their keys and their order. */
  public Mirror withVolumes(Mirror mirror, List<Volume> wanted) {
    if (wanted.size() > Mirror.MAX_VOLUMES) {
      throw MirrorException.refused(
          "mirror '%s' would have %d volumes, and the limit is %d; divide them among several mirrors",
          mirror.name(), wanted.size(), Mirror.MAX_VOLUMES);
    }
    List<VolumeId> ids = wanted.stream().map(Volume::id).toList();
    List<MirroredVolume> volumes =
        Stream.concat(
                mirror.volumes().stream().map(MirroredVolume::id).filter(ids::contains),
                ids.stream())
            .distinct()
            .map(id -> member(mirror, id))
            .toList();
    return mirror.change(
        draft -> {
          draft.volumes = volumes;
          draft.foreign = mirror.foreign().stream().filter(id -> !ids.contains(id)).toList();
          draft.trashed =
              mirror.trashed().stream().filter(member -> !ids.contains(member.id())).toList();
        });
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

  /** Throws if no point of these volumes could be taken now. It changes nothing. */
  public void requirePointPossible(Mirror mirror, List<Volume> volumes) {
    volumes.forEach(this::requireComplete);
    if (!volumes.isEmpty()) {
      site.snapshots()
          .requirePossible(volumes, Names.newPoint(mirror.id(), site.now()), Holds.MIRROR);
    }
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
