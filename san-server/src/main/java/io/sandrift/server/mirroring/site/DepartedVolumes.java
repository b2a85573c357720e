package io.sandrift.server.mirroring.site;

import io.sandrift.server.hosting.snapshot.Holds;
import io.sandrift.server.mirroring.state.DepartureRules;
import io.sandrift.server.mirroring.state.KeptPoint;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeRefusedException;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the standby volumes that have left their mirror, as {@link DepartureRules} decides.
 * Such a volume stays closed until it goes to the trash, or an administrator releases it.
 */
public record DepartedVolumes(Site site, MirrorRecords records) {

  private static final Logger log = LoggerFactory.getLogger(DepartedVolumes.class);

  /** Removes their labels, by which a platform or a mirror would take them for their successors. */
  public void unlabel(Mirror mirror) {
    for (MirroredVolume member : mirror.departed()) {
      site.find(member.id())
          .filter(volume -> !volume.labels().isEmpty())
          .ifPresent(
              volume ->
                  site.transitions()
                      .onlyIf(whileDeparted(mirror, member))
                      .setOwnProperties(volume, StandbyNames.relabelling(volume, Map.of())));
    }
  }

  /**
   * Makes them ordinary volumes, each with the data of its last point, and with its recovery points
   * as ordinary snapshots. One that is in no point becomes an incomplete volume.
   *
   * @return the new record
   */
  public Mirror release(Mirror seen, List<MirroredVolume> members) {
    unlabel(seen);
    Mirror mirror = seen;
    for (MirroredVolume member : members) {
      mirror = release(mirror, member);
    }
    site.standbys().announceOpening();
    return mirror;
  }

  private Mirror release(Mirror seen, MirroredVolume member) {
    Optional<Volume> volume = site.find(member.id());
    List<String> snapshots =
        volume.map(this::snapshotsOf).orElse(List.of()).stream().map(SnapshotPoint::name).toList();
    Optional<String> point =
        Stream.concat(seen.kept().stream().map(KeptPoint::name), Stream.of(member.lastPoint()))
            .filter(snapshots::contains)
            .reduce((older, newer) -> newer);
    Mirror mirror =
        point.isEmpty()
            ? seen
            : new StandbyGuard(site, records)
                .saveUsersData(
                    records.edit(
                        seen,
                        draft ->
                            draft.changeVolumes(
                                its ->
                                    its.equals(member)
                                        ? its.savingUnknownState(site.now())
                                        : its)));
    if (point.isPresent()) {
      new KeptSnapshots(site)
          .handToUser(
              List.of(volume.orElseThrow()),
              name -> mirror.holds(name) || name.equals(member.lastPoint()));
      site.standbys().fence(volume.orElseThrow());
      site.standbys()
          .discardSince(volume.orElseThrow(), point.get(), whileDeparted(mirror, member));
    }

    return records.changeOpening(
        mirror,
        point.isPresent() ? Set.of(member.id()) : Set.of(),
        now ->
            without(now.requireGenerationOf(mirror), member)
                .change(
                    draft ->
                        draft.kept =
                            now.kept().stream()
                                .map(
                                    each ->
                                        snapshots.contains(each.name())
                                            ? each.withOneVolumeLess()
                                            : each)
                                .toList()));
  }

  /** Moves those into the trash that have expired. Users' snapshots outlive that. */
  public void removeExpired(Mirror mirror) {
    for (MirroredVolume member : mirror.departed()) {
      Optional<Volume> volume = site.find(member.id());
      List<SnapshotPoint> snapshots = volume.map(this::snapshotsOf).orElse(List.of());
      Predicate<Mirror> isUnneeded =
          now ->
              now.inactive().contains(member)
                  && DepartureRules.hasExpired(now, member)
                  && member.saveAs().isEmpty()
                  && now.transfer() == null
                  && now.points().equals(mirror.points())
                  && snapshots.stream().map(SnapshotPoint::name).noneMatch(now::holds);
      if (isUnneeded.test(mirror) && volume.filter(its -> its.status().isProtected()).isEmpty()) {
        records.change(
            mirror,
            now -> {
              if (!isUnneeded.test(now.requireGenerationOf(mirror))) {
                throw MirrorException.superseded(now.name());
              }
              return without(now, member);
            });
        volume.ifPresent(its -> trash(mirror, its, !snapshots.stream().allMatch(Holds::isHelper)));
      }
    }
  }

  private void trash(Mirror mirror, Volume volume, boolean keepsSnapshots) {
    try {
      site.trash().deleteIf(records.whileAbandoned(volume), volume, keepsSnapshots);
      log.info("Volume '{}' has left mirror '{}', and is deleted", volume.name(), mirror.name());
    } catch (VolumeRefusedException | LineageException | MirrorException e) {
      log.warn(
          "Volume '{}' has left mirror '{}', and is not deleted: {}",
          volume.name(),
          mirror.name(),
          e.getMessage());
    }
  }

  private List<SnapshotPoint> snapshotsOf(Volume volume) {
    return site.cache().lineage(volume.lineage()).snapshotsOf(volume.id());
  }

  private Precondition whileDeparted(Mirror mirror, MirroredVolume member) {
    return records.whileTrue(mirror, now -> now.hasDeparted(member.id()));
  }

  private static Mirror without(Mirror mirror, MirroredVolume member) {
    if (!mirror.hasDeparted(member.id())) {
      throw MirrorException.superseded(mirror.name());
    }
    return mirror.change(
        draft ->
            draft.inactive =
                mirror.inactive().stream().filter(its -> !its.id().equals(member.id())).toList());
  }
}
