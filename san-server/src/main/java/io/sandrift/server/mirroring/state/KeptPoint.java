package io.sandrift.server.mirroring.state;

import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A recovery point that a site keeps against mistakes and attacks at the other site.
 *
 * @param taken when it was kept, which decides its hour and its day
 * @param asOf see {@link RecoveryPoint#asOf}; earlier than that after a long transfer
 * @param volumeCount how many volumes it has while it is complete; 0 if 0.7 has recorded it
 * @param ageMillis for how long the standby has followed the other site since the next point
 *     arrived; see {@link Retention}
 * @param isHeld whether it stays until an administrator releases it, since the source has lost its
 *     data
 * @param appearances those that differ in the next kept point, or today
 */
public record KeptPoint(
    String name,
    Instant taken,
    Instant asOf,
    int volumeCount,
    long ageMillis,
    boolean isHeld,
    List<Appearance> appearances) {

  public KeptPoint {
    // The records of 0.7 lack these.
    asOf = Objects.requireNonNullElse(asOf, taken);
    appearances = List.copyOf(Objects.requireNonNullElse(appearances, List.of()));
  }

  static KeptPoint of(RecoveryPoint point, Instant taken) {
    return new KeptPoint(
        point.name(), taken, point.asOf(), point.parts().size(), 0, false, List.of());
  }

  /** A point of which only some departed volumes have a snapshot, so that it is never complete. */
  static KeptPoint partial(String name) {
    Instant time = Names.timeOfPoint(name);
    return new KeptPoint(name, time, time, Integer.MAX_VALUE, 0, false, List.of());
  }

  KeptPoint renewed() {
    return new KeptPoint(name, taken, asOf, volumeCount, 0, isHeld, appearances);
  }

  boolean hasReached(Duration age) {
    return ageMillis >= age.toMillis();
  }

  KeptPoint olderBy(Duration time) {
    return new KeptPoint(
        name, taken, asOf, volumeCount, ageMillis + time.toMillis(), isHeld, appearances);
  }

  KeptPoint held(boolean isOn) {
    return new KeptPoint(name, taken, asOf, volumeCount, ageMillis, isOn, appearances);
  }

  /** The point after one of its volumes has been released from the mirror. */
  public KeptPoint withOneVolumeLess() {
    return new KeptPoint(
        name, taken, asOf, Math.max(0, volumeCount - 1), ageMillis, isHeld, appearances);
  }

  /** Adds the appearances of those volumes for which it has none, and any later protection. */
  KeptPoint remembering(List<Appearance> later) {
    Map<VolumeId, Appearance> all = new LinkedHashMap<>();
    Stream.concat(appearances.stream(), later.stream())
        .forEach(
            each ->
                all.merge(
                    each.key(),
                    each,
                    (first, next) ->
                        new Appearance(
                            first.key(),
                            first.name(),
                            first.labels(),
                            first.isProtected() || next.isProtected())));
    return new KeptPoint(
        name, taken, asOf, volumeCount, ageMillis, isHeld, List.copyOf(all.values()));
  }
}
