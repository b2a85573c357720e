package io.sandrift.server.monitoring.alert;

import io.sandrift.load.link.Following;
import io.sandrift.load.link.Link;
import io.sandrift.load.link.LinkCost;
import io.sandrift.load.link.SessionTraffic;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Says why a server's link stays full although sessions can move, and what to do. Does no I/O. */
final class FullLinkAdvice {

  /** A link that carries this share of the full one's traffic has no capacity to spare. */
  private static final double AS_BUSY = 0.75;

  /** Hosts that move fewer bytes a second than one small block are idle. */
  private static final double MIN_HOST_BYTES = 4096;

  private static final double MOST = 0.5;
  private static final double BYTES_PER_MEGABIT = 125_000;

  private FullLinkAdvice() {}

  /** Empty if no host waits for the link, as during a rebuild or a backup of idle volumes. */
  static Optional<String> describe(Sample own, SystemLoad all) {
    if (all.alive().stream()
        .map(ServerLoad::sample)
        .noneMatch(its -> its != null && uses(its, own.server()))) {
      return Optional.empty();
    }
    Link link = Objects.requireNonNull(own.link());
    return Optional.of(
        "the link of server %s is full at %d Mbit/s, and %s"
            .formatted(
                own.server(),
                Math.round(link.traffic().busier() / BYTES_PER_MEGABIT),
                why(own, link, all)));
  }

  /** Whether the sessions in a sample send data over a server's link. */
  private static boolean uses(Sample sample, ServerId server) {
    return sample.server().equals(server)
        ? sample.bytesPerSecond() >= MIN_HOST_BYTES
        : sample.clients().stream()
            .map(SessionLoad::traffic)
            .filter(Objects::nonNull)
            .anyMatch(
                its ->
                    LinkCost.of(its, sample.server(), false).on(server, false).busier()
                        >= MIN_HOST_BYTES);
  }

  private static String why(Sample own, Link link, SystemLoad all) {
    List<ServerLoad> others =
        all.alive().stream()
            .filter(each -> !each.server().equals(own.server()) && !each.isDraining())
            .toList();
    if (others.isEmpty()) {
      return "no other server admits hosts; undrain one, or add one";
    }
    if (others.stream().allMatch(each -> isAsBusy(each.link(), link))) {
      return "the other servers' links are as busy; add a server, or use faster links";
    }
    if (own.bytesPerSecond() < MOST * MOST * link.traffic().busier()) {
      return "its own sessions cause little of that; look for copies, backups and other programs, or for busy volumes that 'sandrift repartition' could spread";
    }
    if (shareOf(own, own.clients().stream().limit(1).toList()) > MOST) {
      return "one session causes most of that, and would fill any link of this speed; 'sandrift top' shows it";
    }
    if (shareOf(own, own.clients().stream().filter(FullLinkAdvice::leavesItsData).toList())
        > MOST) {
      return "its sessions' data wouldn't follow them to another server; 'sandrift volume why' says why";
    }
    return "no session has left it; only the policy 'adaptive' moves sessions, and none whose host is on this machine or has just moved";
  }

  private static boolean isAsBusy(@Nullable Link other, Link full) {
    return other != null
        && (other.isFull()
            || (other.isSpeedSet()
                ? other.share() >= AS_BUSY
                : other.traffic().busier() >= AS_BUSY * full.traffic().busier()));
  }

  private static boolean leavesItsData(SessionLoad session) {
    SessionTraffic traffic = session.traffic();
    return traffic != null && traffic.following() != Following.COPIES;
  }

  private static double shareOf(Sample own, List<SessionLoad> sessions) {
    return sessions.stream().mapToDouble(SessionLoad::bytesPerSecond).sum()
        / Math.max(1, own.bytesPerSecond());
  }
}
