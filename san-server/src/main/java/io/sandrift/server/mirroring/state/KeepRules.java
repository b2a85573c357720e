package io.sandrift.server.mirroring.state;

import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which recovery points a site keeps. All lists are oldest first. */
public final class KeepRules {

  /** For so long, the first point of each hour stays. Afterwards, the first of each day does. */
  static final Duration HOURLY_TIME = Duration.ofDays(1);

  /** Appearances aren't recorded beyond this, so that the record fits into a znode. */
  private static final int MAX_APPEARANCE_BYTES = 256 << 10;

  private KeepRules() {}

  /** Adds a point, unless it is there already or has no volumes. */
  public static List<KeptPoint> keeping(List<KeptPoint> kept, RecoveryPoint point, Instant taken) {
    return point.parts().isEmpty()
            || kept.stream().map(KeptPoint::name).anyMatch(point.name()::equals)
        ? kept
        : Stream.concat(kept.stream(), Stream.of(KeptPoint.of(point, taken))).toList();
  }

  /** Adds a point if it is the first of its hour. */
  static List<KeptPoint> keepingHourly(List<KeptPoint> kept, RecoveryPoint point, Instant now) {
    boolean isFirst =
        kept.isEmpty() || !isSame(ChronoUnit.HOURS, kept.get(kept.size() - 1).taken(), now);
    return isFirst ? keeping(kept, point, now) : kept;
  }

  /** How many points have been replaced within the last hour. */
  static long recentCount(List<KeptPoint> kept) {
    return kept.stream().filter(point -> !point.hasReached(Duration.ofHours(1))).count();
  }

  /** Whether a point has reached the end of its time, unless something holds it. */
  private static boolean hasExpired(KeptPoint point, List<KeptPoint> kept, Duration keep) {
    boolean isFirstOfDay =
        kept.subList(0, kept.indexOf(point)).stream()
            .noneMatch(earlier -> isSame(ChronoUnit.DAYS, earlier.taken(), point.taken()));
    return point.hasReached(keep) || (point.hasReached(HOURLY_TIME) && !isFirstOfDay);
  }

  private static boolean isSame(ChronoUnit unit, Instant one, Instant other) {
    return one.truncatedTo(unit).equals(other.truncatedTo(unit));
  }

  /** Drops points. Their appearances also hold for the points before them, and pass to those. */
  public static List<KeptPoint> without(List<KeptPoint> kept, Predicate<KeptPoint> isDropped) {
    List<KeptPoint> rest = new ArrayList<>();
    for (KeptPoint point : kept) {
      if (!isDropped.test(point)) {
        rest.add(point);
      } else if (!rest.isEmpty()) {
        rest.add(rest.remove(rest.size() - 1).remembering(point.appearances()));
      }
    }
    return rest;
  }

  /** Records how volumes have appeared in all these points, before that changes. */
  static List<KeptPoint> remembering(List<KeptPoint> kept, List<Appearance> former) {
    int bytes =
        Stream.concat(kept.stream().flatMap(point -> point.appearances().stream()), former.stream())
            .mapToInt(Appearance::storedBytes)
            .sum();
    if (kept.isEmpty() || bytes > MAX_APPEARANCE_BYTES) {
      return kept;
    }
    List<KeptPoint> all = new ArrayList<>(kept);
    all.add(all.remove(all.size() - 1).remembering(former));
    return all;
  }

  /** How a volume appeared in a point; empty if that hasn't changed since. */
  public static Optional<Appearance> appearance(List<KeptPoint> kept, String point, VolumeId key) {
    return kept.stream()
        .dropWhile(each -> !each.name().equals(point))
        .flatMap(each -> each.appearances().stream())
        .filter(appearance -> appearance.key().equals(key))
        .findFirst();
  }

  /** The names of the points that stay until an administrator acts. */
  public static Set<String> held(Mirror mirror, PointContents contents) {
    return Stream.concat(
            mirror.kept().stream().filter(KeptPoint::isHeld),
            DepartureRules.lastPointOfHeld(mirror, contents).stream())
        .map(KeptPoint::name)
        .collect(Collectors.toSet());
  }

  /** The oldest point that has snapshots, and that is neither held nor in use. */
  public static Optional<KeptPoint> oldestSpare(Mirror mirror, PointContents contents) {
    Set<String> held = held(mirror, contents);
    return mirror.kept().stream()
        .filter(
            point ->
                !held.contains(point.name())
                    && !mirror.uses(point.name())
                    && !contents.of(point.name()).isEmpty())
        .findFirst();
  }

  /**
   * The record after the other site has been followed, or has followed, until this time. Held
   * points don't age, so that they outlast the end of their hold.
   */
  static Mirror aged(Mirror mirror, PointContents contents, Instant until) {
    Duration time = mirror.retention().followedUntil(until, mirror.settings().interval());
    Set<String> held = held(mirror, contents);
    return mirror.change(
        draft -> {
          draft.retention = mirror.retention().counted(until);
          draft.kept =
              mirror.kept().stream()
                  .map(
                      each ->
                          mirror.uses(each.name()) || held.contains(each.name())
                              ? each
                              : each.olderBy(time))
                  .toList();
          draft.changeVolumes(volume -> volume.changingDeparture(its -> its.olderBy(time)));
        });
  }

  static Mirror withoutExpired(Mirror mirror, PointContents contents) {
    Set<String> held = held(mirror, contents);
    return mirror.change(
        draft ->
            draft.kept =
                without(
                    mirror.kept(),
                    each ->
                        !held.contains(each.name())
                            && hasExpired(each, mirror.kept(), mirror.retention().keep())));
  }

  /** At an active site, what it kept as a standby ages only while the other site follows. */
  public static Mirror afterPromotion(Mirror mirror, PointContents contents) {
    Instant syncedAt = mirror.syncedAt();
    return syncedAt == null
            || syncedAt.equals(mirror.retention().countedAt())
            || (mirror.kept().isEmpty() && mirror.inactive().isEmpty())
        ? mirror
        : withoutExpired(aged(mirror, contents, syncedAt), contents);
  }

  /** Keeps the last snapshots of departed volumes that are about to be overwritten, as if new. */
  static List<KeptPoint> keepingLastPoints(List<KeptPoint> kept, List<MirroredVolume> returning) {
    List<KeptPoint> all = new ArrayList<>(kept);
    for (String name :
        returning.stream().map(MirroredVolume::lastPoint).filter(its -> !its.isEmpty()).toList()) {
      all.replaceAll(point -> point.name().equals(name) ? point.renewed() : point);
      if (all.stream().map(KeptPoint::name).noneMatch(name::equals)) {
        all.add(KeptPoint.partial(name));
      }
    }
    return all;
  }
}
