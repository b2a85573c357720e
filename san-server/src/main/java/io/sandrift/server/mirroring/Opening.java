package io.sandrift.server.mirroring;

import io.sandrift.server.mirroring.site.DepartedVolumes;
import io.sandrift.server.mirroring.site.KeptSnapshots;
import io.sandrift.server.mirroring.site.MirrorRecords;
import io.sandrift.server.mirroring.site.Site;
import io.sandrift.server.mirroring.site.StandbyGuard;
import io.sandrift.server.mirroring.site.StandbyNames;
import io.sandrift.server.mirroring.state.Appearance;
import io.sandrift.server.mirroring.state.DepartureRules;
import io.sandrift.server.mirroring.state.KeepRules;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirroredVolume;
import io.sandrift.server.mirroring.state.PointContents;
import io.sandrift.server.mirroring.state.PromotionRules;
import io.sandrift.server.mirroring.state.RecoveryPoint;
import io.sandrift.server.mirroring.state.SourceTraits;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.lineage.DamageMarks;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.util.Optional;

/**
 * Makes a former standby's volumes equal the recovery point that opens: their data, names and
 * labels. Any server can repeat it. Safe for all threads; blocks.
 */
record Opening(Site site, MirrorRecords records) {

  /**
   * Checks that a standby can open a point.
   *
   * @param wanted empty for {@link PromotionRules#usualPoint}
   * @param acceptsLoss whether the point may be marked as damaged
   * @return the record with that point as its newest, which isn't stored yet
   */
  Mirror choosing(Mirror mirror, String wanted, boolean acceptsLoss) {
    site.catchUp();
    if (mirror.points().isEmpty()) {
      throw MirrorException.refused(
          "mirror '%s' has no complete recovery point here yet, so there is nothing to open",
          mirror.name());
    }
    PointContents contents = new KeptSnapshots(site).contents(mirror);
    String name =
        wanted.isEmpty()
            ? PromotionRules.usualPoint(mirror, contents)
                .orElseThrow(() -> mustChoose(mirror, contents))
            : wanted;
    Mirror chosen = PromotionRules.choosing(mirror, name, contents, site.now());
    site.findAll(chosen.volumes()).forEach(volume -> requireUsable(volume, name, acceptsLoss));

    return chosen;
  }

  private static MirrorException mustChoose(Mirror mirror, PointContents contents) {
    return MirrorException.refused(
        "volumes have left mirror '%s', perhaps by mistake, so name the recovery point: %s--point %s is the newest, and lacks them. 'sandrift mirror status %1$s' shows all",
        mirror.name(),
        DepartureRules.lastPointOfHeld(mirror, contents)
            .map(point -> "--point " + point.name() + " is the last one with them, and ")
            .orElse(""),
        mirror.newestPointName());
  }

  /** A mere count of losses doesn't refuse it, since any power cut may raise that. */
  private void requireUsable(Volume volume, String point, boolean acceptsLoss) {
    SnapshotName name = new SnapshotName(volume.name(), point);
    SnapshotPoint snapshot =
        site.snapshot(volume, point)
            .orElseThrow(
                () ->
                    MirrorException.refused(
                        "snapshot '%s' is missing; choose another recovery point with --point",
                        name));
    if (!acceptsLoss && site.isDamaged(volume, snapshot)) {
      throw DamageMarks.refusal(name);
    }
  }

  /** Returns the record, which is still opening. */
  Mirror complete(Mirror seen) {
    site.catchUp();
    Mirror mirror = new StandbyGuard(site, records).saveUsersData(seen);
    if (!mirror.site().wasStandby()) {
      return mirror;
    }
    RecoveryPoint point = mirror.newestPoint().orElseThrow();
    if (mirror.transfer() != null) {
      site.findAll(mirror.allVolumes().toList()).forEach(site.standbys()::fence);
    }
    Precondition isOpening = records.whileTrue(mirror, any -> true);
    new DepartedVolumes(site, records).unlabel(mirror);
    for (MirroredVolume member : mirror.volumes()) {
      if (site.find(member.id()).isPresent()) {
        site.standbys().discardSince(site.require(mirror, member.key()), point.name(), isOpening);
        restoreAppearance(mirror, member, isOpening);
      }
    }
    return records.edit(
        mirror,
        draft -> {
          draft.settleOn(point);
          draft.syncedAt = null;
        });
  }

  private void restoreAppearance(Mirror mirror, MirroredVolume member, Precondition isOpening) {
    Volume volume = site.require(mirror, member.key());
    Optional<Appearance> former =
        KeepRules.appearance(mirror.kept(), mirror.newestPointName(), member.key())
            .filter(any -> !mirror.appliedPoint().equals(mirror.newestPointName()));
    former.ifPresent(
        its ->
            site.transitions()
                .onlyIf(isOpening)
                .setOwnProperties(volume, StandbyNames.relabelling(volume, its.labels())));
    if (former.filter(Appearance::isProtected).isPresent()) {
      site.transitions().onlyIf(isOpening).protect(volume, true);
    }
    former
        .map(Appearance::name)
        .or(() -> Optional.ofNullable(member.source()).map(SourceTraits::name))
        .ifPresent(name -> new StandbyNames(site, records).rename(mirror, isOpening, volume, name));
  }
}
