package io.sandrift.server.mirroring.state;

import io.sandrift.volume.catalog.LabelSelector;
import io.sandrift.volume.catalog.VolumeId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Decides what becomes of standby volumes that leave their mirror. The standby can't tell routine
 * work from an attack, so it goes by the extent: a few volumes go to the trash after the keep time,
 * but it <em>holds</em> them if most have left, or if they were protected.
 */
public final class DepartureRules {

  private DepartureRules() {}

  /**
   * The volumes that are missing from a recent point of which more than half are missing. Looking
   * at each recent point also catches volumes that are deleted one by one, or replaced.
   */
  static Set<VolumeId> lostInBulk(Stream<Set<VolumeId>> recentPoints, List<VolumeId> remaining) {
    Set<VolumeId> lost = new HashSet<>();
    recentPoints.forEach(
        keys -> {
          List<VolumeId> missing = keys.stream().filter(key -> !remaining.contains(key)).toList();
          if (2 * missing.size() > keys.size()) {
            lost.addAll(missing);
          }
        });
    return lost;
  }

  /** Whether it was protected within the last day. Whoever deletes it lifts that first. */
  static boolean wasProtected(Mirror mirror, VolumeId key) {
    return mirror.kept().stream()
        .filter(point -> !point.hasReached(KeepRules.HOURLY_TIME))
        .flatMap(point -> point.appearances().stream())
        .anyMatch(former -> former.key().equals(key) && former.isProtected());
  }

  /**
   * Whether a volume has taken the place of one that has left, as after a guest was restored: it
   * has the same name, or the same labels beyond those that select the mirror's volumes.
   */
  static boolean hasSuccessor(Mirror mirror, VolumeId key, List<Appearance> present) {
    int selecting = LabelSelector.parse(mirror.settings().label()).conditions().size();
    return mirror.kept().stream()
        .flatMap(point -> point.appearances().stream())
        .filter(former -> former.key().equals(key))
        .anyMatch(
            former ->
                present.stream()
                    .anyMatch(
                        each ->
                            each.name().equals(former.name())
                                || (former.labels().size() > selecting
                                    && each.labels().equals(former.labels()))));
  }

  /** The newest of the complete kept points that have most of the held volumes. */
  public static Optional<KeptPoint> lastPointOfHeld(Mirror mirror, PointContents contents) {
    Set<VolumeId> held = mirror.heldKeys();
    ToLongFunction<KeptPoint> count =
        point -> contents.of(point.name()).stream().filter(held::contains).count();
    return mirror.kept().stream()
        .filter(point -> contents.isComplete(point) && count.applyAsLong(point) > 0)
        .reduce(
            (older, newer) -> count.applyAsLong(newer) >= count.applyAsLong(older) ? newer : older);
  }

  /** Whether a volume has been gone for long enough. The points that have it may still keep it. */
  public static boolean hasExpired(Mirror mirror, MirroredVolume volume) {
    Departure departure = volume.departure();
    return !mirror.volumes().isEmpty()
        && (departure == null
            || (!departure.isHeld()
                && (departure.lastPoint().isEmpty()
                    || departure.ageMillis() >= mirror.retention().keep().toMillis())));
  }
}
