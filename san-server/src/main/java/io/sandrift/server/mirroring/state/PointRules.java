package io.sandrift.server.mirroring.state;

import io.sandrift.volume.mirroring.MirrorView;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides which recovery points a site offers, and which it keeps. */
public final class PointRules {

  private static final int KEPT_HOURS = 24;

  /** How long a promoted site keeps the points that it kept as a standby. */
  public static final Duration KEPT_AFTER_PROMOTION = Duration.ofDays(1);

  private PointRules() {}

  /** The newest of a site's points that the standby has too. */
  public static Optional<RecoveryPoint> base(List<RecoveryPoint> own, List<String> atStandby) {
    return own.stream()
        .filter(point -> atStandby.contains(point.name()))
        .reduce((older, newer) -> newer);
  }

  /**
   * Drops the points before the base. Newer ones stay, so that a late request destroys nothing that
   * the standby has fetched since.
   */
  public static List<RecoveryPoint> fromBase(List<RecoveryPoint> own, List<String> atStandby) {
    return own.subList(base(own, atStandby).map(own::indexOf).orElse(0), own.size());
  }

  /**
   * A point that was taken already, and that the standby lacks: the one that it is copying, or else
   * the newest. Without a common point, that may be older than the standby's own, and isn't
   * offered.
   */
  public static Optional<RecoveryPoint> waiting(
      List<RecoveryPoint> own, List<String> atStandby, String beingCopied) {
    boolean isKnownNewer = atStandby.isEmpty() || base(own, atStandby).isPresent();
    List<RecoveryPoint> lacking =
        fromBase(own, atStandby).stream()
            .filter(point -> !atStandby.contains(point.name()))
            .toList();
    return lacking.stream()
        .filter(point -> point.name().equals(beingCopied))
        .findAny()
        .or(() -> lacking.stream().reduce((older, newer) -> newer).filter(any -> isKnownNewer));
  }

  /** Adds a point. The two oldest stay: they are the base, and what the standby may be reading. */
  public static List<RecoveryPoint> adding(List<RecoveryPoint> own, RecoveryPoint point) {
    return Stream.concat(own.stream().limit(2), Stream.of(point)).toList();
  }

  /**
   * Keeps the first point of each hour. It counts the hours that have a point, so that neither a
   * dead link nor a jump of the clock pushes the older ones out.
   */
  public static List<MirrorView.Point> keepingHourly(
      List<MirrorView.Point> kept, MirrorView.Point point) {
    return kept.stream().map(PointRules::hour).anyMatch(hour(point)::equals)
        ? kept
        : keeping(kept, point);
  }

  /** Keeps a point for as long as the first point of its hour. */
  public static List<MirrorView.Point> keeping(
      List<MirrorView.Point> kept, MirrorView.Point point) {
    if (kept.stream().map(MirrorView.Point::name).anyMatch(point.name()::equals)) {
      return kept;
    }
    List<MirrorView.Point> all = Stream.concat(kept.stream(), Stream.of(point)).toList();
    List<Instant> hours = all.stream().map(PointRules::hour).distinct().toList();
    List<Instant> last = hours.subList(Math.max(0, hours.size() - KEPT_HOURS), hours.size());
    return all.stream().filter(each -> last.contains(hour(each))).toList();
  }

  private static Instant hour(MirrorView.Point point) {
    return point.taken().truncatedTo(ChronoUnit.HOURS);
  }
}
