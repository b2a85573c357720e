package io.sandrift.server.mirroring;

import io.sandrift.server.mirroring.site.DepartedVolumes;
import io.sandrift.server.mirroring.site.KeptSnapshots;
import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.state.KeepRules;
import io.sandrift.server.mirroring.state.KeptPoint;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.server.mirroring.state.PointContents;
import io.sandrift.server.mirroring.state.PromotionRules;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.mirroring.MirrorRole;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/**
 * Carries out an administrator's requests about what a site keeps of a mirror: older recovery
 * points, and volumes that have left. Safe for all threads; blocks.
 */
public final class PointCommands {

  private final Site site;
  private final MirrorRecords records;
  private final KeptSnapshots snapshots;
  private final DepartedVolumes departed;

  PointCommands(Site site, MirrorRecords records) {
    this.site = site;
    this.records = records;
    this.snapshots = new KeptSnapshots(site);
    this.departed = new DepartedVolumes(site, records);
  }

  /**
   * Deletes kept points. It skips those that are held, unless one is named itself.
   *
   * @param through the last one to delete; empty for only the oldest
   */
  public Mirror prune(String name, String through) {
    Mirror mirror = records.named(name);
    PointContents contents = snapshots.contents(mirror);
    String last =
        through.isEmpty()
            ? KeepRules.oldestSpare(mirror, contents)
                .orElseThrow(
                    () ->
                        MirrorException.refused(
                            "mirror '%1$s' has no recovery point here that it can spare; 'sandrift mirror status %1$s' shows all",
                            name))
                .name()
            : through;
    if (mirror.uses(last)) {
      throw MirrorException.refused(
          "mirror '%s' needs its newest recovery point; name an older one", name);
    }
    List<String> names = mirror.kept().stream().map(KeptPoint::name).toList();
    if (!names.contains(last)) {
      throw MirrorException.noPoint(mirror);
    }
    Set<String> dropped = new HashSet<>(names.subList(0, names.indexOf(last)));
    dropped.removeAll(KeepRules.held(mirror, contents));
    dropped.add(last);
    return records.edit(
        mirror,
        draft ->
            draft.kept = KeepRules.without(draft.kept, point -> dropped.contains(point.name())));
  }

  /**
   * Hands volumes that have left the mirror over to the administrator, and erases nothing.
   *
   * @param volumes empty for all that are held, and for the held points
   */
  public Mirror release(String name, List<Volume> volumes) {
    Mirror mirror = records.named(name);
    for (Volume volume : volumes) {
      if (!mirror.hasDeparted(volume.id())) {
        throw MirrorException.refused(
            "volume '%1$s' isn't among those that have left mirror '%2$s'; 'sandrift mirror status %2$s' shows them",
            volume.name(), name);
      }
    }
    if (!volumes.isEmpty()) {
      Set<VolumeId> ids = volumes.stream().map(Volume::id).collect(Collectors.toSet());
      return departed.release(
          mirror, mirror.departed().stream().filter(its -> ids.contains(its.id())).toList());
    }
    return releaseHeldPoints(
        departed.release(
            mirror,
            mirror.departed().stream().filter(MirroredVolume::staysUntilReleased).toList()));
  }

  private Mirror releaseHeldPoints(Mirror mirror) {
    Set<String> held =
        mirror.kept().stream()
            .filter(KeptPoint::isHeld)
            .map(KeptPoint::name)
            .collect(Collectors.toSet());
    snapshots.handToUser(site.cache().volumes(), held::contains);
    return records.edit(
        mirror,
        draft -> draft.kept = KeepRules.without(draft.kept, point -> held.contains(point.name())));
  }

  /**
   * Hands everything over that would be lost with the mirror's record.
   *
   * @param received the newest point, if it came from the other site; else empty
   * @param deletesPoints whether to leave the points to the sweeper
   */
  Mirror releaseAll(Mirror seen, String received, boolean deletesPoints) {
    Mirror mirror = deletesPoints ? records.edit(seen, draft -> draft.kept = List.of()) : seen;
    Mirror rest =
        mirror.departed().isEmpty() ? mirror : departed.release(mirror, mirror.departed());
    snapshots.handToUser(
        site.cache().volumes(),
        point -> rest.keeps(point) || (!deletesPoints && point.equals(received)));
    return rest;
  }

  /**
   * Keeps a standby's point, since the next round would delete it between two clones.
   *
   * @param pointName empty for the newest
   */
  MirrorView.Point keepForDrill(String name, String pointName) {
    Mirror seen = MirrorCommands.require(records.named(name), MirrorRole.STANDBY, "tested");
    AtomicReference<String> wanted = new AtomicReference<>();
    Mirror mirror =
        records.change(
            seen,
            now -> {
              wanted.set(
                  pointName.isEmpty()
                      ? PromotionRules.usualPoint(now, snapshots.contents(now))
                          .orElse(MirrorCommands.newestPoint(now).name())
                      : pointName);
              return now.point(Objects.requireNonNull(wanted.get()))
                  .map(
                      point ->
                          now.change(
                              draft ->
                                  draft.kept = KeepRules.keeping(now.kept(), point, site.now())))
                  .orElse(now);
            });
    site.catchUp();
    return MirrorViews.points(mirror, snapshots.contents(mirror)).stream()
        .filter(point -> point.name().equals(wanted.get()))
        .findAny()
        .orElseThrow(() -> MirrorException.noPoint(mirror));
  }
}
