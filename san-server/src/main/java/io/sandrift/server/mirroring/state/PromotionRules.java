package io.sandrift.server.mirroring.state;

import io.sandrift.volume.catalog.VolumeId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Decides which recovery point a forced promotion opens at a standby. */
public final class PromotionRules {

  private PromotionRules() {}

  /**
   * The point that opens unless the administrator names one. That is the newest, unless volumes are
   * held that have no successor: an emptied mirror then opens the last point that has them all.
   * Empty if there is no point, or if only the administrator can say whether the held volumes
   * belong to the mirror.
   */
  public static Optional<String> usualPoint(Mirror mirror, PointContents contents) {
    Set<VolumeId> held = mirror.heldKeys();
    if (mirror.inactive().stream()
        .map(MirroredVolume::departure)
        .allMatch(its -> its == null || !its.isHeld() || its.hasSuccessor())) {
      return mirror.newestPoint().map(RecoveryPoint::name);
    }
    return DepartureRules.lastPointOfHeld(mirror, contents)
        .map(KeptPoint::name)
        .filter(point -> mirror.volumes().isEmpty() && contents.of(point).containsAll(held));
  }

  /**
   * The standby's record with a point as its newest, which is the one that opens. The newer points
   * stay, and the volumes of the newest that it lacks are held.
   *
   * @throws MirrorException if the site lacks the point, or a part of it
   */
  public static Mirror choosing(Mirror mirror, String name, PointContents contents, Instant now) {
    RecoveryPoint newest = mirror.newestPoint().orElseThrow();
    if (name.equals(newest.name())) {
      return mirror;
    }
    KeptPoint chosen =
        mirror.kept().stream()
            .filter(point -> point.name().equals(name))
            .findAny()
            .orElseThrow(() -> MirrorException.noPoint(mirror));
    if (!contents.isComplete(chosen)) {
      throw MirrorException.refused(
          "some snapshots of recovery point %s have been deleted; choose another point, or clone the rest with 'sandrift mirror test %s --point %s'",
          name, mirror.name(), name);
    }
    List<RecoveryPoint.Part> parts =
        mirror
            .allVolumes()
            .map(MirroredVolume::key)
            .filter(contents.of(name)::contains)
            .map(key -> new RecoveryPoint.Part(key, 0))
            .toList();
    Transfer transfer = mirror.transfer();
    List<MirroredVolume> returning = mirror.inactiveAmong(contents.of(name));
    return mirror.change(
        draft -> {
          draft.kept =
              KeepRules.keepingLastPoints(
                      KeepRules.keeping(mirror.kept(), newest, newest.asOf()), returning)
                  .stream()
                  .map(point -> point.name().equals(name) ? point.held(false) : point)
                  .toList();
          draft.changeVolumes(
              volume -> returning.contains(volume) ? volume.savingUnknownState(now) : volume);
          // The volumes' counts of losses at that point aren't known, so it serves as no base.
          draft.settleOn(new RecoveryPoint(name, chosen.asOf(), parts).distrusting(any -> true));
          draft.changeVolumes(
              volume ->
                  newest.keys().contains(volume.key())
                      ? volume.changingDeparture(Departure::held)
                      : volume);
          draft.transfer = transfer == null ? null : transfer.abandoned();
          draft.appliedPoint = "";
        });
  }
}
