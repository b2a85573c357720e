package io.sandrift.volume.api.mirrors;

import com.fasterxml.jackson.annotation.JsonValue;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.mirroring.MirrorRole;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A mirror as one site sees it. All times are by this site's clock.
 *
 * @param site this site's name; empty while the sites aren't paired
 * @param pair the other site's name
 * @param peerRole the other site's role; null while that site can't be reached, or lacks the mirror
 * @param epoch rises whenever another site becomes active
 * @param peerEpoch the other site's epoch, when it last answered; null if it lacks the mirror
 * @param state ok only if a forced promotion would work now
 * @param cause that of the worst problem; null if there is none
 * @param advice what is wrong or unfinished, and which command helps; empty if nothing is
 * @param problems all reasons why the state isn't ok, the worst first
 * @param syncedAt the standby has every write from before this time; null before the first copy
 * @param lagSeconds the time since then
 * @param keepSeconds how long this site keeps a recovery point after the next one has arrived
 * @param label selects the volumes; empty if they were named
 * @param departed the volumes that have left the mirror, and are still closed at this site
 * @param points the recovery points at this site, oldest first
 * @param opens at a standby, the point that a forced promotion opens; null if one must be named
 * @param transfer the point that the standby is copying; null between rounds
 * @param verification the comparison of both sites that is in progress; null if there is none
 * @param verified when the last comparison ended; null if none has
 * @param differingBytes what that comparison found
 */
public record MirrorView(
    String name,
    String site,
    String pair,
    OpenEnum<MirrorRole> role,
    @Nullable OpenEnum<MirrorRole> peerRole,
    long epoch,
    @Nullable Long peerEpoch,
    OpenEnum<State> state,
    @Nullable String cause,
    String advice,
    List<Problem> problems,
    @Nullable Instant syncedAt,
    @Nullable Long lagSeconds,
    long intervalSeconds,
    long keepSeconds,
    String label,
    List<String> volumes,
    List<Departed> departed,
    List<Point> points,
    @Nullable String opens,
    @Nullable Progress transfer,
    @Nullable Progress verification,
    @Nullable Instant verified,
    long differingBytes) {

  /** Whether the other site is known to have this role. */
  public boolean hasPeerRole(MirrorRole expected) {
    return peerRole != null && peerRole.is(expected);
  }

  /** Whether both sites accept writes. The roles decide if only a later release knows the state. */
  public boolean hasSplitBrain() {
    return Stream.of(State.values()).anyMatch(state::is)
        ? state.is(State.SPLIT)
        : role.is(MirrorRole.ACTIVE) && hasPeerRole(MirrorRole.ACTIVE);
  }

  /** A summary of the mirror's health. The commands of 0.7 can't parse any further value. */
  public enum State {
    /** A forced promotion would open all chosen volumes, with recent data, to their hosts. */
    OK,
    /** The standby has no complete point of the chosen volumes yet. */
    COPYING,

    /** No site is active. */
    SWITCHING,

    /** The lag is too long, or something else needs an administrator. */
    BEHIND,

    /** Both sites are active, and nothing is copied. */
    SPLIT;

    @JsonValue
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * A recovery point.
   *
   * @param name that of its snapshot in each volume
   * @param volumeCount how many volumes have that snapshot
   * @param held whether it stays until an administrator releases it
   */
  public record Point(String name, Instant taken, int volumeCount, boolean held) {}

  /**
   * A reason why the mirror's state isn't ok. The sites also store it, and send it to each other.
   *
   * @param cause split, unreachable, ended, outdated, stopped, switching, depleted, rewound, empty,
   *     lagging, unknown, copying, incomplete, unavailable, name-taken or no-access; later releases
   *     may add more
   * @param advice what is wrong, and which command helps at which site
   */
  public record Problem(String cause, String advice) {}

  /**
   * A volume that has left the mirror.
   *
   * @param held whether it stays until an administrator releases it
   */
  public record Departed(String name, boolean held) {}

  /**
   * @param bytes how much was copied or compared so far
   * @param share an estimate of the work that is done, from 0 to 1
   */
  public record Progress(long bytes, double share) {}
}
