package io.sandrift.server.distribution.policy;

import io.sandrift.load.link.Following;
import io.sandrift.load.link.Link;
import io.sandrift.load.link.LinkCost;
import io.sandrift.load.link.SessionTraffic;
import io.sandrift.load.link.Traffic;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SessionLoad;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What the sessions will ask of each server's link, once the decided moves have happened and the
 * data have followed. Moves are judged by this, since a moved session relieves its old server only
 * as its data arrive. An instance serves one search.
 *
 * <p>A full link hides how much more its sessions want, so all full links look alike. But the more
 * crowded one is, the longer its commands wait. So a session that waits longer for a full link than
 * the average counts with the rate that it would have at the average wait. One that waits less
 * keeps its rate, since its host may work at a fixed rate.
 */
final class LinkForecast {

  /** The sessions' traffic may differ from a link's by this share, for headers and noise. */
  private static final double UNEXPLAINED = 0.3;

  /** A session's demand is at most this many times its rate, since it may also wait for a disk. */
  private static final double MAX_STRETCH = 4;

  /**
   * A link that is full under this share of its reported speed shows that such reports are wrong.
   */
  private static final double PLAUSIBLE_SHARE = 0.7;

  /** Links count as equally fast down to this ratio of what they carry. */
  private static final double SAME_SPEED = 0.8;

  /** A session waits for a full link if this share of its bytes or more cross it. */
  private static final double CROSSING = 0.2;

  /** A share of a link that is worth waiting for. */
  private static final double MUCH_LEAVING = 0.1;

  /** A session at a server, with the traffic that it asks for. */
  record Demand(SessionLoad session, ServerId server, SessionTraffic traffic) {

    boolean isHostLocal() {
      return session.isHostAtHome() && server.equals(session.homeServer());
    }

    Demand at(ServerId other) {
      return new Demand(session, other, traffic);
    }

    LinkCost costNow() {
      return LinkCost.of(traffic, server, isHostLocal());
    }

    LinkCost settledCost() {
      return LinkCost.settled(traffic, server, isHostLocal());
    }

    private double bytes() {
      return traffic.readBytes() + traffic.writtenBytes();
    }

    private double latency() {
      return session.outstanding() / session.operationsPerSecond();
    }
  }

  private final Map<ServerId, Link> links = new HashMap<>();
  private final Map<ServerId, Traffic> expected = new HashMap<>();
  private final Map<String, Demand> demands = new HashMap<>();
  private final Map<ServerId, Integer> sessions = new HashMap<>();

  /**
   * The traffic that each link will lose once data have followed the sessions that have left it.
   */
  private final Map<ServerId, Traffic> leaving = new HashMap<>();

  /** The most that a full link carries, if the reported speeds can't be trusted; otherwise 0. */
  private double provenSpeed;

  /**
   * @param moved the new server of each session that has moved since the samples were taken
   */
  LinkForecast(Collection<Sample> samples, Map<String, ServerId> moved) {
    List<Demand> measured = new ArrayList<>();
    for (Sample sample : samples) {
      Link link = sample.link();
      if (link != null) {
        links.put(sample.server(), link);
        expected.put(sample.server(), link.traffic().times(1 - UNEXPLAINED));
        if (link.isFull() && link.share() < PLAUSIBLE_SHARE) {
          provenSpeed = Math.max(provenSpeed, link.traffic().busier());
        }
      }
      for (SessionLoad session : sample.clients()) {
        SessionTraffic traffic = session.traffic();
        if (traffic != null && session.operationsPerSecond() > 0) {
          measured.add(new Demand(session, sample.server(), traffic));
        }
      }
    }
    // What remains is other traffic, such as a backup's, which no move changes.
    measured.forEach(each -> add(each.costNow(), -1));
    expected.replaceAll(
        (server, rest) -> new Traffic(Math.max(0, rest.received()), Math.max(0, rest.sent())));

    measured.forEach(this::noteDataLeftBehind);
    withHiddenDemand(measured)
        .forEach(each -> demands.merge(each.session.session(), each, LinkForecast::newer));
    moved.forEach((session, to) -> demands.computeIfPresent(session, (same, its) -> its.at(to)));
    demands.values().forEach(each -> add(each.settledCost(), 1));
    demands.values().forEach(each -> sessions.merge(each.server, 1, Integer::sum));
  }

  private void noteDataLeftBehind(Demand demand) {
    if (demand.traffic.following() == Following.COPIES) {
      LinkCost now = demand.costNow();
      LinkCost settled = demand.settledCost();
      for (ServerId server : now.servers()) {
        if (has(server) && !server.equals(demand.server)) {
          leaving.merge(server, on(now, server).minus(on(settled, server)), Traffic::plus);
        }
      }
    }
  }

  /**
   * Whether data are still leaving a server. Its sessions then wait for traffic that will end, and
   * seem to want more than they do.
   */
  boolean isBeingRelieved(ServerId server) {
    return leaving.getOrDefault(server, Traffic.NONE).busier() > MUCH_LEAVING * speed(server);
  }

  private List<Demand> withHiddenDemand(List<Demand> measured) {
    List<Demand> all = new ArrayList<>();
    List<Demand> waiting = new ArrayList<>();
    measured.forEach(each -> (usesAFullLink(each) ? waiting : all).add(each));
    double meanLatency =
        waiting.stream().mapToDouble(each -> each.bytes() * each.latency()).sum()
            / waiting.stream().mapToDouble(Demand::bytes).sum();
    for (Demand each : waiting) {
      double stretch = meanLatency > 0 ? each.latency() / meanLatency : 1;
      double bounded = Math.max(1, Math.min(MAX_STRETCH, stretch));
      all.add(new Demand(each.session, each.server, each.traffic.times(bounded)));
    }
    return all;
  }

  private boolean usesAFullLink(Demand demand) {
    LinkCost cost = demand.costNow();
    return cost.servers().stream()
        .filter(server -> has(server) && link(server).isFull())
        .anyMatch(server -> on(cost, server).busier() > CROSSING * demand.bytes());
  }

  /** A session that has just moved is in the samples of both servers. */
  private static Demand newer(Demand one, Demand other) {
    return one.session.since().isAfter(other.session.since()) ? one : other;
  }

  private void add(LinkCost cost, double factor) {
    for (ServerId server : cost.servers()) {
      expected.computeIfPresent(server, (same, sum) -> sum.plus(on(cost, server).times(factor)));
    }
  }

  /** Counts a move as done. */
  void move(Demand demand, ServerId to) {
    add(demand.settledCost(), -1);
    add(demand.at(to).settledCost(), 1);
    demands.put(demand.session.session(), demand.at(to));
    sessions.merge(demand.server, -1, Integer::sum);
    sessions.merge(to, 1, Integer::sum);
  }

  /** Whether the server has reported its link. */
  boolean has(ServerId server) {
    return links.containsKey(server);
  }

  @Nullable Demand demandOf(String session) {
    return demands.get(session);
  }

  /** What will be asked of a server's link, as shares of its speed. */
  Traffic use(ServerId server) {
    return Objects.requireNonNull(expected.get(server)).times(1 / speed(server));
  }

  /** One session's part of {@link #use}. */
  Traffic use(ServerId server, LinkCost cost) {
    return on(cost, server).times(1 / speed(server));
  }

  private Traffic on(LinkCost cost, ServerId server) {
    return cost.on(server, link(server).carriesHosts());
  }

  /**
   * Whether a server would have fewer sessions for its speed with one more than another has now.
   */
  boolean hasFewerSessions(ServerId server, ServerId than) {
    return (sessionsAt(server) + 1.5) / speed(server) < sessionsAt(than) / speed(than);
  }

  private int sessionsAt(ServerId server) {
    return sessions.getOrDefault(server, 0);
  }

  /** A link of unknown speed is as fast as the full ones, unless it clearly shows otherwise. */
  private double speed(ServerId server) {
    Link link = link(server);
    if (link.isSpeedSet() || (provenSpeed == 0 && link.speed() > 0)) {
      return link.speed();
    }
    double carried = Math.max(1, link.traffic().busier());
    if (link.isFull()) {
      return carried < SAME_SPEED * provenSpeed ? carried : Math.max(carried, provenSpeed);
    }
    return SAME_SPEED * carried < provenSpeed
        ? Math.max(carried, provenSpeed)
        : carried / PLAUSIBLE_SHARE;
  }

  private Link link(ServerId server) {
    return Objects.requireNonNull(links.get(server));
  }
}
