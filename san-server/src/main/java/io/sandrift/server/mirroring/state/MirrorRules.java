package io.sandrift.server.mirroring.state;

import static io.sandrift.volume.mirroring.MirrorRole.ACTIVE;
import static io.sandrift.volume.mirroring.MirrorRole.CLOSING;
import static io.sandrift.volume.mirroring.MirrorRole.DEMOTED;
import static io.sandrift.volume.mirroring.MirrorRole.OPENING;
import static io.sandrift.volume.mirroring.MirrorRole.STANDBY;

/**
 * All changes of a site's role. Each method returns the role after an event, which is the same role
 * if the event doesn't apply. So late and repeated messages change nothing.
 *
 * <pre>
 *   ACTIVE ─ demote ─▶ CLOSING ─ closed ─▶ DEMOTED ─ handOver, or a higher epoch ─▶ STANDBY
 *     ▲                   └────── resume ─────┤                                       │
 *     └──── opened ──── OPENING ◀─────────────┴───── force, or a hand-over is read ───┘
 * </pre>
 *
 * <p>Without {@link #force}, only {@link #handOver} raises the epoch. It is one compare-and-set at
 * the demoted site, so two sites are never active together.
 */
public final class MirrorRules {

  private MirrorRules() {}

  public static SiteRole demote(SiteRole own) {
    return own.is(ACTIVE) ? own.with(CLOSING, own.epoch(), "") : own;
  }

  /** The hosts are fenced, and this point was taken afterwards. It replaces an earlier one. */
  public static SiteRole closed(SiteRole own, String finalPoint) {
    return own.is(CLOSING) || own.is(DEMOTED) ? own.with(DEMOTED, own.epoch(), finalPoint) : own;
  }

  /** An administrator takes a demotion back. */
  public static SiteRole resume(SiteRole own) {
    return own.is(CLOSING) || own.is(DEMOTED) ? own.with(OPENING, own.epoch(), "") : own;
  }

  /** The other site asks for the active role, and has this point. */
  public static SiteRole handOver(SiteRole own, long epoch, String point) {
    return own.is(DEMOTED) && own.epoch() == epoch && own.finalPoint().equals(point)
        ? own.with(STANDBY, epoch + 1, point)
        : own;
  }

  /**
   * An administrator makes this site active, whatever the other does.
   *
   * @param peerEpoch the other site's, as far as it is known; else 0
   */
  public static SiteRole force(SiteRole own, long peerEpoch) {
    boolean isActiveSoon = own.is(ACTIVE) || own.is(OPENING);
    if (isActiveSoon && own.epoch() >= peerEpoch) {
      return own;
    }
    long epoch = Math.max(own.epoch(), peerEpoch) + 1;
    boolean isOwn = (epoch % 2 == 1) == own.ownsOddEpochs();
    return own.with(isActiveSoon ? own.role() : OPENING, isOwn ? epoch : epoch + 1, "");
  }

  /** The volumes equal a complete point. */
  public static SiteRole opened(SiteRole own) {
    return own.is(OPENING) ? own.with(ACTIVE, own.epoch(), "") : own;
  }

  /**
   * This site reads the other's role, which may be outdated.
   *
   * @param requestedPoint this site's newest point, if it has asked for the active role with that;
   *     else empty
   */
  public static SiteRole observe(SiteRole own, String requestedPoint, SiteRole peer) {
    boolean isAhead = peer.epoch() > own.epoch();
    if (own.is(DEMOTED)) {
      return isAhead && peer.offersPoints() ? own.with(STANDBY, peer.epoch(), "") : own;
    }
    if (!own.is(STANDBY) || peer.epoch() < own.epoch()) {
      return own;
    }
    if (!peer.is(STANDBY)) {
      return own.with(STANDBY, peer.epoch(), "");
    }
    return isAhead && peer.hasHandedOver() && peer.finalPoint().equals(requestedPoint)
        ? own.with(OPENING, peer.epoch(), "")
        : own;
  }
}
