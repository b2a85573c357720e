package io.sandrift.volume.balance;

import io.sandrift.load.link.DataSpread;
import io.sandrift.load.link.Following;
import io.sandrift.load.link.Link;
import io.sandrift.load.link.LinkCost;
import io.sandrift.load.link.SessionTraffic;
import io.sandrift.load.link.Traffic;
import io.sandrift.load.membership.ServerId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether handing over a partition's primary role takes traffic off a full link. It keeps
 * each link's traffic as it will be after the handovers so far. An instance serves one run.
 */
final class FullLinkHandovers {

  /** A smaller change, in bytes per second, comes from rounding. */
  private static final double TOLERANCE = 1e-3;

  private final Map<ServerId, Link> links;
  private final Map<ServerId, Traffic> expected = new HashMap<>();

  FullLinkHandovers(Map<ServerId, Link> links) {
    this.links = links;
    links.forEach((server, link) -> expected.put(server, link.traffic()));
  }

  /**
   * Counts a handover as done if it lowers a full link's traffic, and each link whose traffic it
   * raises stays less busy than that.
   *
   * @param replicas the partition's servers, the primary first
   * @param readBytes per second, of this partition, like {@code writtenBytes}
   */
  boolean accepts(
      List<ServerId> replicas,
      ServerId to,
      ServerId session,
      double readBytes,
      double writtenBytes) {
    List<ServerId> handed =
        replicas.stream().sorted(Comparator.comparing(each -> !each.equals(to))).toList();
    SessionTraffic traffic =
        new SessionTraffic(
            readBytes, writtenBytes, DataSpread.of(List.of(replicas)), Following.NOTHING);
    LinkCost before = LinkCost.of(traffic, session, false);
    LinkCost after = LinkCost.of(traffic.with(DataSpread.of(List.of(handed))), session, false);

    Map<ServerId, Traffic> then = new HashMap<>();
    for (ServerId server : after.servers()) {
      Traffic now = expected.get(server);
      if (now == null) {
        return false;
      }
      then.put(server, now.minus(before.on(server, false)).plus(after.on(server, false)));
    }
    boolean helps = then.keySet().stream().anyMatch(server -> isRelieved(server, then));
    if (helps) {
      expected.putAll(then);
    }
    return helps;
  }

  private boolean isRelieved(ServerId full, Map<ServerId, Traffic> then) {
    Link link = links.get(full);
    return link != null
        && link.isFull()
        && busier(then, full) < busier(expected, full) - TOLERANCE
        && then.keySet().stream()
            .filter(other -> busier(then, other) > busier(expected, other) + TOLERANCE)
            .allMatch(
                other ->
                    staysLessBusy(links.get(other), busier(then, other), link, busier(then, full)));
  }

  /** Links whose speeds nobody has set are taken to be equally fast. */
  private static boolean staysLessBusy(
      @Nullable Link link, double bytes, Link full, double onFull) {
    if (link == null || link.isFull()) {
      return false;
    }
    return (link.isSpeedSet() && full.isSpeedSet())
        ? bytes / link.speed() < onFull / full.speed()
        : bytes < onFull;
  }

  private static double busier(Map<ServerId, Traffic> traffic, ServerId server) {
    return traffic.getOrDefault(server, Traffic.NONE).busier();
  }
}
