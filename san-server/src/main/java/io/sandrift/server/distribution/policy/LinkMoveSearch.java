package io.sandrift.server.distribution.policy;

import io.sandrift.load.link.DataSpread;
import io.sandrift.load.link.Following;
import io.sandrift.load.link.LinkCost;
import io.sandrift.load.link.Traffic;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.server.distribution.policy.LinkForecast.Demand;
import io.sandrift.volume.placement.HomeServer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the session moves that relieve a server whose link to the other servers is its bottleneck.
 * A session doesn't take all its traffic along from such a server, which may still hold its data.
 * So a move is judged by the busiest link in the {@link LinkForecast}, and isn't made unless it
 * lowers that. Not thread-safe.
 *
 * <p>A move changes the rates of all sessions that shared a link with it, and the samples take some
 * seconds to show that. So a whole batch of moves is planned from the samples before its first.
 */
final class LinkMoveSearch {

  /** The samples show the effect of a move after this time. */
  private static final Duration MEASURING = Duration.ofSeconds(8);

  /** A batch gets no further moves once its samples are this old. */
  private static final Duration MAX_BATCH = Duration.ofSeconds(30);

  /** Links that differ by less than this share count as equally busy. */
  private static final double NOISE = 0.15;

  /** The same, once a server has begun to give sessions in this batch. */
  private static final double EVEN = 0.06;

  /**
   * The same, for a server whose sessions have all been free to move for a while, and have stayed.
   * A difference near {@link #NOISE} would otherwise lead to a move whenever a sample overstates
   * it, long after the hosts have their gain.
   */
  private static final double CLEAR = 0.4;

  /** From this share of its speed on, a link takes a session only to even out their numbers. */
  private static final double NEARLY_FULL = 0.75;

  /** A full link takes sessions only from a server with this many times its pressure. */
  private static final double MUCH_MORE_PRESSURE = 1.5;

  /** The busiest link must fall by this share of what the move takes off its source. */
  private static final double MIN_GAIN = 0.5;

  /** Of the emptiest servers, and of those with most of the data, this many each are tried. */
  private static final int DESTINATIONS = 3;

  /** The policy's other rules. */
  interface Rules {
    boolean mayLeave(SessionLoad session, LoadEstimate from);

    boolean mayArrive(SessionLoad session, LoadEstimate from, LoadEstimate to);

    boolean isInHostsZone(SessionLoad session, LoadEstimate server);
  }

  /**
   * A move that is worth making.
   *
   * @param before the forecast for the source's link without the move, as a share of its speed
   * @param after that for the busiest link that the move changes
   */
  record Found(Demand demand, LoadEstimate from, LoadEstimate to, double before, double after) {

    SessionMove move() {
      ServerId destination = to.load().server();
      DataSpread.Share there = demand.traffic().data().at(destination);
      Following following = demand.traffic().following();
      double toCopy = following == Following.COPIES ? Math.max(0, 1 - there.held()) : 0;
      String data =
          toCopy > 0.005
              ? ", once the %d %% of its volume that %s lacks has been copied there"
                  .formatted(Math.round(100 * toCopy), destination)
              : "";
      return new SessionMove(
          demand.session().session(),
          demand.server(),
          destination,
          String.format(
              Locale.ROOT,
              "sessions ask %.0f %% of %s's link; with this one at %s, they ask %.0f %% of the busier link%s",
              100 * before,
              demand.server(),
              destination,
              100 * after,
              data),
          Map.of("link.before", before, "link.after", after, "share.toCopy", toCopy));
    }
  }

  private final AdaptiveRules settings;

  // The current batch.
  private final Map<ServerId, Sample> samples = new LinkedHashMap<>();
  private final Map<String, ServerId> moved = new HashMap<>();
  private final Set<ServerId> giving = new HashSet<>();
  private Instant sampledAt = Instant.EPOCH;
  private Instant movedAt = Instant.EPOCH;

  LinkMoveSearch(AdaptiveRules settings) {
    this.settings = settings;
  }

  /** Counts a session at its old server again. */
  void failed(String session) {
    moved.remove(session);
  }

  /** Returns up to this many moves, and counts them as begun. */
  List<Found> search(List<LoadEstimate> servers, Rules rules, int maxMoves, Instant now) {
    if (now.isAfter(movedAt.plus(MEASURING))) {
      samples.clear();
      moved.clear();
      giving.clear();
      sampledAt = now;
    }
    List<LoadEstimate> sources =
        new ArrayList<>(servers.stream().filter(LoadEstimate::needsLinkRelieved).toList());
    if (sources.isEmpty() || maxMoves <= 0 || now.isAfter(sampledAt.plus(MAX_BATCH))) {
      return List.of();
    }
    servers.forEach(server -> samples.putIfAbsent(server.load().server(), server.sample()));
    LinkForecast forecast = new LinkForecast(samples.values(), moved);
    sources.removeIf(
        server ->
            !forecast.has(server.load().server())
                || forecast.isBeingRelieved(server.load().server()));
    List<LoadEstimate> linked =
        servers.stream().filter(server -> forecast.has(server.load().server())).toList();
    Comparator<LoadEstimate> emptiestFirst =
        Comparator.comparingDouble(server -> forecast.use(server.load().server()).busier());

    List<Found> moves = new ArrayList<>();
    while (moves.size() < maxMoves && !sources.isEmpty()) {
      LoadEstimate from = sources.stream().max(emptiestFirst).orElseThrow();
      Optional<Found> best =
          best(from, linked.stream().sorted(emptiestFirst).toList(), forecast, rules);
      if (best.isEmpty()) {
        sources.remove(from);
        continue;
      }
      Demand demand = best.get().demand;
      ServerId to = best.get().to.load().server();
      forecast.move(demand, to);
      moved.put(demand.session().session(), to);
      giving.add(demand.server());
      movedAt = now;
      moves.add(best.get());
    }
    return moves;
  }

  /** Prefers a move that keeps a session in its host's zone, and then the largest gain. */
  private Optional<Found> best(
      LoadEstimate from, List<LoadEstimate> emptiestFirst, LinkForecast forecast, Rules rules) {
    List<Found> found = new ArrayList<>();
    for (SessionLoad session : from.sample().clients()) {
      Demand demand = forecast.demandOf(session.session());
      if (demand != null
          && demand.server().equals(from.load().server())
          && !demand.isHostLocal()
          && rules.mayLeave(session, from)) {
        destinations(demand, from, emptiestFirst, rules)
            .forEach(to -> evaluate(demand, from, to, forecast).ifPresent(found::add));
      }
    }
    return found.stream()
        .min(
            Comparator.comparing((Found it) -> !rules.isInHostsZone(it.demand.session(), it.to))
                .thenComparingDouble(Found::after));
  }

  private static Stream<LoadEstimate> destinations(
      Demand demand, LoadEstimate from, List<LoadEstimate> emptiestFirst, Rules rules) {
    DataSpread data = demand.traffic().data();
    SessionLoad session = demand.session();
    return Stream.of(
            emptiestFirst.stream(),
            emptiestFirst.stream().filter(to -> data.at(to.load().server()).held() > 0),
            emptiestFirst.stream().filter(to -> rules.isInHostsZone(session, to)))
        .flatMap(
            some ->
                some.filter(
                        to ->
                            to != from
                                && isLessCrowded(to, from)
                                && rules.mayArrive(session, from, to))
                    .limit(DESTINATIONS))
        .distinct();
  }

  /** Full links carry equally much, so only their waits over some time tell them apart. */
  private static boolean isLessCrowded(LoadEstimate to, LoadEstimate from) {
    return (to.smoothedPressure() < 1 && !to.sample().hasFullLink())
        || from.smoothedPressure() > MUCH_MORE_PRESSURE * to.smoothedPressure()
        || waitsMuchLonger(from.sample(), to.sample());
  }

  /** The pressure misses the waits of small writes that queue at a switch. */
  private static boolean waitsMuchLonger(Sample crowded, Sample other) {
    return crowded.sessions() > other.sessions() + 1
        && crowded.outstanding() * other.operationsPerSecond()
            > MUCH_MORE_PRESSURE * other.outstanding() * crowded.operationsPerSecond();
  }

  private Optional<Found> evaluate(
      Demand demand, LoadEstimate from, LoadEstimate to, LinkForecast forecast) {
    ServerId source = demand.server();
    LinkCost leaving = demand.settledCost();
    LinkCost arriving = demand.at(to.load().server()).settledCost();
    if (demand.traffic().following() == Following.COPIES && !hasSpaceForAHome(to.sample())) {
      arriving =
          LinkCost.of(
              demand.traffic().with(demand.traffic().data().afterHandover(arriving.server())),
              arriving.server(),
              false);
    }
    Traffic atSource = forecast.use(source);
    double before = atSource.busier();
    double after =
        atSource.minus(forecast.use(source, leaving)).plus(forecast.use(source, arriving)).busier();
    double taken = before - after;

    Set<ServerId> others = new HashSet<>(arriving.servers());
    others.removeIf(server -> server.equals(source) || !forecast.has(server));
    for (ServerId server : others) {
      Traffic use = forecast.use(server);
      double then =
          use.minus(forecast.use(server, leaving)).plus(forecast.use(server, arriving)).busier();
      // A third server's small share of the data mustn't block a move because it is busy too.
      if (server.equals(arriving.server()) || then - use.busier() > MIN_GAIN * taken) {
        after = Math.max(after, then);
      }
    }
    // Near its speed, a link's waits grow so steeply that they overstate what its sessions want.
    boolean hasCapacity =
        forecast.use(arriving.server()).busier() < NEARLY_FULL
            || forecast.hasFewerSessions(arriving.server(), source);

    boolean isWorthwhile =
        hasCapacity
            && taken > settings.minBenefit()
            && before - after >= MIN_GAIN * taken
            && forecast.use(arriving.server()).busier() < (1 - minDifference(from)) * before;
    return isWorthwhile
        ? Optional.of(new Found(demand, from, to, before, after))
        : Optional.empty();
  }

  private double minDifference(LoadEstimate from) {
    if (giving.contains(from.load().server())) {
      return EVEN;
    }
    return from.isSteadySince(sampledAt.minus(settings.residence()).minus(MAX_BATCH))
        ? CLEAR
        : NOISE;
  }

  private static boolean hasSpaceForAHome(Sample server) {
    return server.usedBytes() <= HomeServer.MAX_FILL * server.capacityBytes();
  }
}
