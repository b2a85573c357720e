package io.sandrift.server.mirroring.state;

import io.sandrift.volume.catalog.VolumeId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The end of a round, and all that follows from it for the standby's record: which points and
 * volumes age, are kept, are held, or expire.
 *
 * @param point may be the newest point again, if nothing has changed
 * @param isRewound whether the source has lost the standby's newest point without knowing of it
 * @param sources the sources of the point's volumes, by their keys
 * @param appearances those of the point's volumes
 * @param formerAppearances those of the newest point's volumes, before this one
 * @param protectedKeys the standby volumes that are protected
 */
public record Arrival(
    RecoveryPoint point,
    boolean isRewound,
    Map<VolumeId, SourceTraits> sources,
    List<Appearance> appearances,
    List<Appearance> formerAppearances,
    Set<VolumeId> protectedKeys,
    PointContents contents,
    Instant now) {

  /** Routine departures keep the point before them only while an hour has fewer points. */
  private static final int MAX_ROUTINE_POINTS = 2;

  /** The same for other events, so that the other site can't make the standby keep every point. */
  private static final int MAX_POINTS_PER_HOUR = 6;

  public Mirror applyTo(Mirror before) {
    RecoveryPoint previous = before.newestPoint().orElse(null);
    Mirror aged = KeepRules.aged(before, contents, now);
    Set<VolumeId> lost = DepartureRules.lostInBulk(recentPoints(aged), point.keys());
    boolean isNew = previous == null || !previous.name().equals(point.name());
    List<Appearance> changed =
        formerAppearances.stream().filter(each -> !appearances.contains(each)).toList();
    Mirror settled =
        aged.change(
            draft -> {
              if (previous != null && isNew) {
                draft.kept = keepingPrevious(before, draft.kept, previous, lost);
              }
              draft.kept =
                  KeepRules.keepingHourly(KeepRules.remembering(draft.kept, changed), point, now);
              if (KeepRules.recentCount(draft.kept) <= MAX_POINTS_PER_HOUR) {
                draft.kept =
                    KeepRules.keepingLastPoints(draft.kept, before.inactiveAmong(point.keys()));
              }
              draft.settleOn(point);
            });
    Mirror updated =
        settled.change(draft -> draft.changeVolumes(volume -> updated(settled, volume, lost)));
    return isNew ? KeepRules.withoutExpired(updated, contents) : updated;
  }

  private Stream<Set<VolumeId>> recentPoints(Mirror mirror) {
    return Stream.concat(
        mirror.kept().stream()
            .filter(each -> !each.hasReached(KeepRules.HOURLY_TIME))
            .map(each -> contents.of(each.name())),
        mirror.newestPoint().stream().map(newest -> Set.copyOf(newest.keys())));
  }

  /** The last point before an unusual event may be the last good one. */
  private List<KeptPoint> keepingPrevious(
      Mirror before, List<KeptPoint> kept, RecoveryPoint previous, Set<VolumeId> lost) {
    List<KeptPoint> more =
        KeepRules.keeping(kept, previous, previous.asOf().isBefore(now) ? previous.asOf() : now);
    if (isRewound) {
      return more.stream()
          .map(each -> each.name().equals(previous.name()) ? each.held(true) : each)
          .toList();
    }
    boolean isUnusual =
        before.retention().hadOutageUntil(now) || previous.keys().stream().anyMatch(lost::contains);
    boolean hasDepartures = !point.keys().containsAll(previous.keys());
    int limit = isUnusual ? MAX_POINTS_PER_HOUR : hasDepartures ? MAX_ROUTINE_POINTS : 0;
    return KeepRules.recentCount(kept) < limit ? more : kept;
  }

  private MirroredVolume updated(Mirror mirror, MirroredVolume volume, Set<VolumeId> lost) {
    MirroredVolume next =
        volume
            .following(sources.get(volume.key()))
            .changingDeparture(
                its ->
                    its.succeeded(DepartureRules.hasSuccessor(mirror, volume.key(), appearances)));
    return lost.contains(volume.key())
            || protectedKeys.contains(volume.key())
            || DepartureRules.wasProtected(mirror, volume.key())
        ? next.changingDeparture(Departure::held)
        : next;
  }
}
