package io.sandrift.server.mirroring.state;

import io.sandrift.volume.mirroring.MirrorRole;
import java.util.Objects;

/**
 * One site's role in a mirror, with what {@link MirrorRules} needs to change it.
 *
 * @param epoch rises whenever another site becomes active
 * @param ownsOddEpochs whether this site is active in the odd epochs, or in the even ones. So two
 *     sites that are both forced to be active never have the same epoch
 * @param finalPoint the point that equals the closed volumes, while the site is demoted or has
 *     handed the role over; else empty
 * @param wasStandby while it is opening, whether the volumes may hold a half-copied point
 */
public record SiteRole(
    MirrorRole role, long epoch, boolean ownsOddEpochs, String finalPoint, boolean wasStandby) {

  /** The role of the site that creates a mirror. */
  public static final SiteRole FIRST = new SiteRole(MirrorRole.ACTIVE, 1, true, "", false);

  public SiteRole {
    Objects.requireNonNull(role, "role");
    Objects.requireNonNull(finalPoint, "finalPoint");
    if (epoch < 1) {
      throw new IllegalArgumentException("an epoch can't be " + epoch);
    }
  }

  /** The role of a site that has just learned of the other site's mirror. */
  public static SiteRole following(SiteRole peer) {
    return new SiteRole(MirrorRole.STANDBY, peer.epoch, !peer.ownsOddEpochs, "", false);
  }

  public boolean is(MirrorRole other) {
    return role == other;
  }

  /** Whether hosts may write, or have just been able to, or soon will. */
  public boolean admitsWrites() {
    return !is(MirrorRole.STANDBY) && !is(MirrorRole.DEMOTED);
  }

  /** Whether the standby can fetch points from this site. */
  public boolean offersPoints() {
    return is(MirrorRole.ACTIVE) || is(MirrorRole.DEMOTED);
  }

  public boolean hasHandedOver() {
    return is(MirrorRole.STANDBY) && !finalPoint.isEmpty();
  }

  SiteRole with(MirrorRole newRole, long newEpoch, String newFinalPoint) {
    boolean needsRollback = newRole == MirrorRole.OPENING && (is(MirrorRole.STANDBY) || wasStandby);
    return new SiteRole(newRole, newEpoch, ownsOddEpochs, newFinalPoint, needsRollback);
  }
}
