package io.sandrift.server.mirroring.state;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides which recovery points a site offers, and which it needs as bases. */
public final class PointRules {

  /** More than a site takes while a faulty link keeps the standby from finishing one. */
  private static final int MAX_FORMER_POINTS = 32;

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

  /** Adds the names of the points that a change drops. */
  static List<String> former(
      List<String> known, List<RecoveryPoint> before, List<RecoveryPoint> after) {
    List<String> remaining = after.stream().map(RecoveryPoint::name).toList();
    List<String> all =
        Stream.concat(
                known.stream(),
                before.stream().map(RecoveryPoint::name).filter(name -> !remaining.contains(name)))
            .toList();
    return all.subList(Math.max(0, all.size() - MAX_FORMER_POINTS), all.size());
  }

  /**
   * Whether a site without a common point is known to be no older than the standby: it has dropped
   * the standby's point itself, or the standby has told it of a later one. A site that was restored
   * from an old image can say neither.
   */
  public static boolean isAhead(Mirror source, List<String> atStandby) {
    Instant syncedAt = source.syncedAt();
    Predicate<String> isPast =
        point ->
            syncedAt != null
                && Names.mirrorOfPoint(point).isPresent()
                && !Names.timeOfPoint(point).isAfter(syncedAt);
    return atStandby.stream().allMatch(isPast.or(source.formerPoints()::contains));
  }
}
