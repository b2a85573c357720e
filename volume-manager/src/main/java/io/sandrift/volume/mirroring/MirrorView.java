package io.sandrift.volume.mirroring;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A mirror as one site sees it. All times are by this site's clock.
 *
 * @param pair the other site's name
 * @param peerRole the other site's role; null while that site can't be reached, or lacks the mirror
 * @param advice what is wrong or unfinished, and which command helps; empty if nothing is
 * @param syncedAt the standby has every write from before this time; null before the first copy
 * @param lagSeconds the time since then
 * @param label selects the volumes; empty if they were named
 * @param points the recovery points at this site, oldest first. At a standby, a forced promotion
 *     opens the last one
 * @param transfer the point that the standby is copying; null between rounds
 * @param verification the comparison of both sites that is in progress; null if there is none
 * @param verified when the last comparison ended; null if none has
 * @param differingBytes what that comparison found
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MirrorView(
    String name,
    String pair,
    MirrorRole role,
    @Nullable MirrorRole peerRole,
    long epoch,
    State state,
    String advice,
    @Nullable Instant syncedAt,
    @Nullable Long lagSeconds,
    long intervalSeconds,
    String label,
    List<String> volumes,
    List<Point> points,
    @Nullable Progress transfer,
    @Nullable Progress verification,
    @Nullable Instant verified,
    long differingBytes) {

  /** A summary of the mirror's health. */
  public enum State {
    OK,

    /** The standby has no complete point of the active site yet. */
    COPYING,

    /** No site is active. */
    SWITCHING,

    /** The lag is too long, or copying has stopped until an administrator acts. */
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
   */
  public record Point(String name, Instant taken) {}

  /**
   * @param bytes how much was copied or compared so far
   * @param share an estimate of the work that is done, from 0 to 1
   */
  public record Progress(long bytes, double share) {}
}
