package io.sandrift.server.mirroring.state;

import io.sandrift.volume.mirroring.MirrorRole;
import io.sandrift.volume.mirroring.MirrorView;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Sums up a mirror's state for an administrator.
 *
 * @param advice what is wrong or unfinished, and which command helps; empty if nothing is
 */
public record MirrorDiagnosis(MirrorView.State state, String advice) {

  private static final Duration MIN_ALERT_LAG = Duration.ofMinutes(5);
  private static final int ALERT_INTERVALS = 3;

  /**
   * @param linkFailure why the other site can't be reached; empty if it can
   */
  public static MirrorDiagnosis of(Mirror mirror, String linkFailure, Instant now) {
    MirrorReport peer = mirror.peer();
    if (mirror.hasSplitBrain()) {
      return new MirrorDiagnosis(MirrorView.State.SPLIT, splitAdvice(mirror));
    }
    if (!linkFailure.isEmpty() || peer == null) {
      return byLag(mirror, now, linkFailure.isEmpty() ? missingAdvice(mirror) : linkFailure);
    }
    Optional<String> deadlock = deadlock(mirror, peer);
    if (deadlock.isPresent()) {
      return new MirrorDiagnosis(MirrorView.State.BEHIND, deadlock.get());
    }
    boolean isOwn = !mirror.health().failure().isEmpty();
    Health health = isOwn ? mirror.health() : peer.health();
    String failure =
        isOwn || health.failure().isEmpty() ? health.failure() : ofPeer(mirror, health.failure());
    if (health.needsAction()) {
      return new MirrorDiagnosis(MirrorView.State.BEHIND, failure);
    }
    if (!mirror.is(MirrorRole.ACTIVE) && !peer.site().is(MirrorRole.ACTIVE)) {
      return new MirrorDiagnosis(
          MirrorView.State.SWITCHING, failure.isEmpty() ? switchAdvice(mirror, peer) : failure);
    }
    if (mirror.syncedAt() == null && failure.isEmpty()) {
      return new MirrorDiagnosis(MirrorView.State.COPYING, "");
    }
    return byLag(mirror, now, failure);
  }

  /** A refusal that this site has given the other is shown as this site's own. */
  private static String ofPeer(Mirror mirror, String failure) {
    String own = failure.replaceFirst("^at site '[^']*', ", "");
    return own.equals(failure) ? "site '%s' reports: %s".formatted(mirror.pair(), failure) : own;
  }

  private static MirrorDiagnosis byLag(Mirror mirror, Instant now, String failure) {
    Instant syncedAt = mirror.syncedAt();
    Duration lag = Duration.between(syncedAt == null ? mirror.since() : syncedAt, now);
    if (lag.compareTo(MIN_ALERT_LAG) > 0
        && lag.compareTo(mirror.settings().interval().multipliedBy(ALERT_INTERVALS)) > 0) {
      return new MirrorDiagnosis(
          MirrorView.State.BEHIND,
          failure.isEmpty()
              ? "the volumes change faster than they are copied; check the link, and the rate of 'sandrift mirror limit' at the standby"
              : failure);
    }
    return new MirrorDiagnosis(
        syncedAt == null ? MirrorView.State.COPYING : MirrorView.State.OK, failure);
  }

  /** A state in which each site waits for the other. */
  private static Optional<String> deadlock(Mirror mirror, MirrorReport peer) {
    SiteRole own = mirror.site();
    SiteRole other = peer.site();
    if (own.is(MirrorRole.STANDBY) && other.is(MirrorRole.STANDBY)) {
      boolean isHandingOver = own.hasHandedOver() && own.finalPoint().equals(peer.newestPoint());
      return isHandingOver
          ? Optional.empty()
          : Optional.of(
              "both sites are standbys; run 'sandrift mirror promote %s --force' at the one with the newer data"
                  .formatted(mirror.name()));
    }
    if (own.epoch() > other.epoch() && other.is(MirrorRole.ACTIVE)) {
      return Optional.of(outdatedAdvice(mirror, "site '" + mirror.pair() + "'"));
    }
    return other.epoch() > own.epoch() && own.is(MirrorRole.ACTIVE) && !other.hasHandedOver()
        ? Optional.of(outdatedAdvice(mirror, "this site"))
        : Optional.empty();
  }

  private static String outdatedAdvice(Mirror mirror, String site) {
    return "%1$s is active with an outdated epoch; there, run 'sandrift mirror promote %2$s --force' to keep its data, or 'sandrift mirror demote %2$s'"
        .formatted(site, mirror.name());
  }

  private static String splitAdvice(Mirror mirror) {
    return "both sites are active, and nothing is copied; run 'sandrift mirror demote %s' at %s, whose latest writes then stay as snapshots"
        .formatted(
            mirror.name(),
            mirror.hasLostSplitBrain() ? "this site" : "site '" + mirror.pair() + "'");
  }

  private static String missingAdvice(Mirror mirror) {
    return mirror.is(MirrorRole.STANDBY)
        ? "site '%s' no longer has this mirror; 'sandrift mirror delete %s' opens the volumes here"
            .formatted(mirror.pair(), mirror.name())
        : "site '%s' doesn't have this mirror yet; if that lasts, see 'sandrift mirror status' there"
            .formatted(mirror.pair());
  }

  private static String switchAdvice(Mirror mirror, MirrorReport peer) {
    return mirror.is(MirrorRole.DEMOTED) || peer.site().is(MirrorRole.DEMOTED)
        ? "no site is active; run 'sandrift mirror promote %s' at the site that should be"
            .formatted(mirror.name())
        : "";
  }
}
