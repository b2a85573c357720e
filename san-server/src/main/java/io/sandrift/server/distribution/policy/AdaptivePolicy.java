package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.view.Liveness;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.distribution.policy.ServerTrack.Temperature;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The default distribution policy: sends new clients to servers that have low pressure and hold the clients' blocks. It also moves established sessions to such servers, away from servers whose pressure stays above the others'.
 *
 * <p>A host is preferably served on its own machine, or else in its zone, within the limits that {@link Homing} sets.
 *
 * <p>The policy prefers to do nothing. A server must be hot or cold for several windows in a row, by more than the noise of its samples. A moved session stays for a while. The cluster has a budget of moves, and each move must gain more than it costs. A server from which moves didn't help is left alone, and a move that hurt its session isn't repeated. Moves that are decided but not yet measured count as done, so that stale samples don't cause a second move.
 */
final class AdaptivePolicy implements BalancingPolicy {

  static final PolicyKind KIND =
      new PolicyKind(
          "adaptive",
          "By predicted pressure and locality; also moves established sessions, with damping.",
          AdaptiveRules.PARAMETERS,
          (values, random) -> new AdaptivePolicy(AdaptiveRules.of(values), random));

  /** How many of the servers that hold most of a session's blocks are considered. */
  private static final int LOCAL_PLACES = 2;

  /** A server that has been silent for this long is not evaluated. */
  private static final Duration STALE = Duration.ofSeconds(30);

  /** From this pressure on, a server that doesn't measure waits may have long ones. */
  private static final double NEARLY_FULL = 0.8;

  /** A server with less than this many times a session's pressure has two such sessions at most. */
  private static final double LAST_TWO = 2.5;

  /** Limit on unfinished moves, in seconds of budget. */
  private static final double UNFINISHED_SECONDS = 5;

  private final AdaptiveRules rules;
  private final RandomGenerator random;
  private final Candidates candidates = new Candidates();
  private final PendingLoad ledger = new PendingLoad();
  private final Map<ServerId, ServerTrack> tracks = new HashMap<>();
  private final MovesUnderWay underWay = new MovesUnderWay();
  private final MoveBudget budget = new MoveBudget();
  private final DataWaits dataWaits = new DataWaits();
  private final MoveHistory history;
  private final Homing homing;
  private Function<ServerId, String> zones = server -> "";
  private Predicate<ServerId> isStarved = server -> false;

  AdaptivePolicy(AdaptiveRules rules, RandomGenerator random) {
    this.rules = rules;
    this.random = random;
    this.history = new MoveHistory(rules);
    this.homing = new Homing(rules);
  }

  @Override
  public String name() {
    return KIND.name();
  }

  @Override
  public void findZonesBy(Function<ServerId, String> zones) {
    this.zones = zones;
  }

  @Override
  public void findStarvedBy(Predicate<ServerId> isStarved) {
    this.isStarved = isStarved;
  }

  private boolean isIn(String zone, ServerLoad server) {
    return !zone.isEmpty() && zone.equals(zones.apply(server.server()));
  }

  // ---- new clients ----

  @Override
  public Optional<Allocation> allocate(AllocationRequest request, SystemLoad load, Instant now) {
    candidates.take(load, request.service());
    List<ServerLoad> all = candidates.candidates(request.refused());
    if (all.isEmpty()) {
      return Optional.empty();
    }
    Map<String, Double> numbers = new TreeMap<>();
    ServerLoad anywhere = best(all, request, numbers, now);
    int looked = numbers.size();
    List<ServerLoad> inZone =
        all.stream()
            .filter(server -> isIn(request.zone(), server) && draws(server, anywhere, request, now))
            .toList();
    ServerLoad otherwise = inZone.isEmpty() ? anywhere : best(inZone, request, numbers, now);
    ServerLoad best =
        Stream.of(request.ownServer(), request.homeServer())
            .filter(Objects::nonNull)
            .map(load::find)
            .filter(Objects::nonNull)
            .filter(
                near ->
                    inZone.isEmpty()
                        || near.server().equals(request.ownServer())
                        || isIn(request.zone(), near))
            .filter(near -> draws(near, otherwise, request, now))
            .findFirst()
            .orElse(otherwise);
    double predicted = ledger.predicted(best, now);
    double share = request.locality().getOrDefault(best.server(), 0.0);
    numbers.put("predicted." + best.server(), predicted);
    numbers.put("locality." + best.server(), share);
    ledger.add(best.server(), arriving(best, request), now);
    // Without String.format, which would cost more than the decision.
    String reason =
        best.server()
            + nearness(
                    best.server().equals(request.ownServer()),
                    best.server().equals(request.homeServer()),
                    isIn(request.zone(), best))
                .orElse(" is the best of " + looked)
            + ": predicted pressure "
            + BigDecimal.valueOf(Math.round(100 * predicted), 2)
            + ", "
            + Math.round(100 * share)
            + "% of the blocks";
    return Optional.of(new Allocation(best.server(), reason, numbers));
  }

  /** Compares a few of the servers, and enters their scores into the numbers. */
  private ServerLoad best(
      List<ServerLoad> all, AllocationRequest request, Map<String, Double> numbers, Instant now) {
    // Not a set, because hashing a load would hash all its clients.
    List<ServerLoad> looked = new ArrayList<>(Candidates.some(all, rules.choices(), random));
    for (ServerId local : mostLocal(request.locality(), null)) {
      all.stream()
          .filter(server -> server.server().equals(local) && !looked.contains(server))
          .findFirst()
          .ifPresent(looked::add);
    }
    ServerLoad best = all.get(0);
    double lowest = Double.POSITIVE_INFINITY;
    for (ServerLoad server : looked) {
      double score = score(server, request, now);
      numbers.put("score." + server.server(), score);
      if (score < lowest) {
        lowest = score;
        best = server;
      }
    }
    return best;
  }

  private boolean draws(
      ServerLoad near, ServerLoad otherwise, AllocationRequest request, Instant now) {
    return Homing.admits(
        near, request, ledger.predicted(near, now), ledger.predicted(otherwise, now));
  }

  /** Why a session belongs at a server, in words. */
  private static Optional<String> nearness(boolean isOwn, boolean isHome, boolean isInZone) {
    if (isOwn) {
      return Optional.of(" is on the host's own machine");
    }
    if (isInZone) {
      return Optional.of(
          " is in the host's zone" + (isHome ? ", and the volume's home server" : ""));
    }
    return isHome ? Optional.of(" is the volume's home server") : Optional.empty();
  }

  private double arriving(ServerLoad server, AllocationRequest request) {
    double share = request.locality().getOrDefault(server.server(), 0.0);
    return candidates.expectedAt(server, request.expectedPressure()) * rules.withForwarding(share);
  }

  private double score(ServerLoad server, AllocationRequest request, Instant now) {
    double arriving = arriving(server, request);
    double share = request.locality().getOrDefault(server.server(), 0.0);
    return ledger.predicted(server, now)
        + arriving
        - rules.locality() * share * arriving
        + rules.crowd() * candidates.crowd(server, ledger.sessions(server, now))
        + (request.siblings().contains(server.server()) ? rules.sibling() : 0);
  }

  // ---- established sessions ----

  @Override
  public List<SessionMove> balance(String service, SystemLoad load, Instant now) {
    List<ServerTrack> servers = observe(service, load, now);
    history.observe(load, now);
    dataWaits.observe(load, now);
    if (servers.size() < 2) {
      return List.of();
    }
    double mean = mean(servers);
    if (mean <= 0) {
      return List.of();
    }
    boolean allLow = servers.stream().allMatch(each -> each.belief() < rules.low());
    // Waits tell saturated servers apart, so a difference in them is always worth a move.
    boolean allHigh =
        servers.stream().allMatch(each -> each.belief() > rules.high() && !each.hasWaits());
    boolean anyUnequal = false;
    long sessions = 0;
    for (ServerTrack server : servers) {
      boolean worthwhile = !allHigh || server.belief() > rules.highEnter() * mean;
      server.judge(mean, !allLow && worthwhile, now);
      server.judgeTrial(now);
      anyUnequal |= server.temperature() != Temperature.NORMAL;
      sessions += server.load().sessions();
    }
    double rate = Math.max(rules.movesPerSecond(), rules.moveShare() * sessions);
    budget.fill(rate, now);

    int room = (int) Math.ceil(rate * UNFINISHED_SECONDS) - underWay.unfinished();
    List<SessionMove> moves = anyUnequal ? search(service, servers, room, now) : List.of();
    return moves.isEmpty() && room > 0 && !budget.isEmpty()
        ? findReturn(service, servers, now).stream().toList()
        : moves;
  }

  /** Sends at most one session back to its home server, or into its host's zone. */
  private Optional<SessionMove> findReturn(String service, List<ServerTrack> servers, Instant now) {
    double lowest = servers.stream().mapToDouble(this::predicted).min().orElse(0);
    Map<String, ServerTrack> calmest = calmestByZone(servers, service);
    for (ServerTrack from : servers) {
      Sample sample = Objects.requireNonNull(from.load().sample());
      for (SessionLoad session : sample.clients()) {
        for (ServerTrack home : homes(session, from, calmest.get(session.zone()))) {
          double weight = from.weight(session.session());
          double elsewhere = Math.max(0, Math.min(lowest, from.belief() - weight));
          if (mayMove(session, service, sample)
              && history.mayGo(session.session(), from, home, now)
              && homing.mayReturn(session, weight, predicted(home), elsewhere, now)) {
            return Optional.of(beginReturn(session, from, home, now));
          }
        }
      }
    }
    return Optional.empty();
  }

  /**
   * The servers that a session prefers to its current one, the best first.
   *
   * @param inZone the least loaded server of its host's zone
   */
  private List<ServerTrack> homes(
      SessionLoad session, ServerTrack from, @Nullable ServerTrack inZone) {
    List<ServerTrack> homes = new ArrayList<>();
    boolean isInZone = isIn(session.zone(), from.load());
    if (inZone != null && !isInZone) {
      homes.add(inZone);
    }
    ServerTrack home = session.homeServer() == null ? null : tracks.get(session.homeServer());
    if (home == null || home == from || home.isImpaired() || !takesMoves(home, session.service())) {
      return homes;
    }
    // After a restart, the home server first takes its primary roles back.
    boolean hasData = session.locality().getOrDefault(home.load().server(), 0.0) > 0.5;
    if (session.isHostAtHome() || (hasData && isIn(session.zone(), home.load()))) {
      homes.add(0, home);
    } else if (hasData && !isInZone) {
      homes.add(home);
    }
    return homes;
  }

  /** For each zone, the unimpaired server with the lowest pressure that takes sessions. */
  private Map<String, ServerTrack> calmestByZone(List<ServerTrack> servers, String service) {
    Map<String, ServerTrack> calmest = new HashMap<>();
    for (ServerTrack server : servers) {
      String zone = zones.apply(server.load().server());
      if (!zone.isEmpty() && !server.isImpaired() && takesMoves(server, service)) {
        calmest.merge(
            zone, server, (one, other) -> predicted(other) < predicted(one) ? other : one);
      }
    }
    return calmest;
  }

  private SessionMove beginReturn(
      SessionLoad session, ServerTrack from, ServerTrack home, Instant now) {
    double weight = from.weight(session.session());
    boolean isHome = home.load().server().equals(session.homeServer());
    SessionMove move =
        new SessionMove(
            session.session(),
            from.load().server(),
            home.load().server(),
            home.load().server()
                + nearness(
                        isHome && session.isHostAtHome(), isHome, isIn(session.zone(), home.load()))
                    .orElse("")
                + ", and has capacity for the session",
            Map.of("pressure.from", from.belief(), "pressure.to", home.belief()));
    budget.take();
    homing.noteReturn(session.session(), now);
    underWay.begin(move, weight, weight, now);
    history.decided(move, session, now);
    from.takes(-weight);
    home.takes(weight);
    return move;
  }

  @Override
  public void moved(SessionMove move, boolean succeeded, Instant now) {
    if (succeeded) {
      underWay.succeeded(move.session(), now);
      history.succeeded(move, now);
      return;
    }
    MovesUnderWay.Failed failed = underWay.failed(move.session());
    if (failed != null) {
      ServerTrack from = tracks.get(move.from());
      ServerTrack to = tracks.get(move.to());
      if (from != null) {
        from.takes(failed.leaving());
      }
      if (to != null) {
        to.takes(-failed.arriving());
      }
      history.failed(move.session(), now);
    }
  }

  /** Updates and returns the load estimates of the servers to evaluate. */
  private List<ServerTrack> observe(String service, SystemLoad load, Instant now) {
    List<ServerLoad> counted = new ArrayList<>();
    Map<ServerId, SampleWindow> measured = new HashMap<>();
    for (ServerLoad server : load.servers().values()) {
      if (server.liveness() == Liveness.ALIVE
          && server.serves(service)
          && !server.isDraining()
          && server.sample() != null
          && now.isBefore(server.heardAt().plus(STALE))) {
        counted.add(server);
        measured.put(server.server(), SampleWindow.of(server));
      }
    }
    underWay.compare(measured, now);
    tracks.keySet().retainAll(measured.keySet());
    double mean = mean(tracks.values());
    List<ServerTrack> servers = new ArrayList<>(counted.size());
    for (ServerLoad server : counted) {
      double change = underWay.change(server.server());
      ServerTrack track = tracks.get(server.server());
      if (track == null) {
        track = new ServerTrack(rules, server, change, now);
        tracks.put(server.server(), track);
      } else {
        track.observe(server, change, mean);
      }
      servers.add(track);
    }
    return servers;
  }

  /**
   * The mean pressure. It leaves out stuck servers, because one whose clients wait very long would
   * make all others look cold.
   */
  private static double mean(Iterable<ServerTrack> servers) {
    double mean = mean(servers, false);
    return mean > 0 ? mean : mean(servers, true);
  }

  private static double mean(Iterable<ServerTrack> servers, boolean countsStuck) {
    double sum = 0;
    int count = 0;
    for (ServerTrack server : servers) {
      if (countsStuck || !server.isStuck()) {
        sum += server.belief();
        count++;
      }
    }
    return count == 0 ? 0 : sum / count;
  }

  private List<SessionMove> search(
      String service, List<ServerTrack> servers, int room, Instant now) {
    List<SessionMove> moves = new ArrayList<>();
    Set<ServerTrack> done = new HashSet<>();
    boolean isOnlyHot = false;
    while (moves.size() < room && !budget.isEmpty()) {
      double mean = mean(servers);
      ServerTrack from = source(servers, done, mean, now);
      if (from == null || (isOnlyHot && from.temperature() != Temperature.HOT)) {
        return moves;
      }
      Found found = find(service, from, servers, mean, now);
      if (found == null) {
        done.add(from);
        boolean isHot = from.temperature() == Temperature.HOT;
        if (isHot && hasSettlingSession(from, now)) {
          isOnlyHot = true; // It may soon need the spare capacity of the cold servers.
        } else if (isHot) {
          from.rest(now); // No move is worthwhile, so don't search again in every window.
        }
        continue;
      }
      budget.take();
      SessionMove move = found.move(from, mean, rules);
      underWay.begin(move, found.leaving(), found.arriving(), now);
      history.decided(move, found.session(), now);
      from.gives(found.leaving(), mean, now);
      found.to().takes(found.arriving());
      moves.add(move);
    }
    return moves;
  }

  private boolean hasSettlingSession(ServerTrack server, Instant now) {
    Sample sample = server.load().sample();
    return sample != null
        && sample.clients().stream().anyMatch(each -> history.isSettling(each.session(), now));
  }

  /**
   * Returns the hottest server. If none is hot but some are cold, returns the server with the
   * highest pressure.
   */
  private @Nullable ServerTrack source(
      List<ServerTrack> servers, Set<ServerTrack> done, double mean, Instant now) {
    boolean anyCold = false;
    for (ServerTrack server : servers) {
      anyCold |= server.temperature() == Temperature.COLD && server.belief() < mean;
    }
    ServerTrack hottest = null;
    for (ServerTrack server : servers) {
      boolean gives =
          server.temperature() == Temperature.HOT
              ? server.isStillHot(mean)
              : anyCold && server.belief() > mean;
      // A server stays hot, and its average high, for a while after its load has ended.
      boolean isLoaded = Math.min(server.belief(), server.load().pressure().value()) >= rules.low();
      if (gives
          && isLoaded
          && !done.contains(server)
          && !server.isHeld(now)
          && !server.isResting(now)
          && (hottest == null || server.belief() > hottest.belief())) {
        hottest = server;
      }
    }
    return hottest;
  }

  /** A move that is worth its cost. */
  private record Found(
      SessionLoad session,
      ServerTrack to,
      double leaving,
      double arriving,
      double benefit,
      double score) {

    SessionMove move(ServerTrack from, double mean, AdaptiveRules rules) {
      ServerId source = from.load().server();
      ServerId destination = to.load().server();
      Map<String, Double> numbers = new TreeMap<>();
      numbers.put("pressure.from", from.belief());
      numbers.put("pressure.to", to.belief());
      numbers.put("pressure.mean", mean);
      numbers.put("session.leaving", leaving);
      numbers.put("session.arriving", arriving);
      numbers.put("locality.from", session.locality().getOrDefault(source, 0.0));
      numbers.put("locality.to", session.locality().getOrDefault(destination, 0.0));
      numbers.put("benefit", benefit);
      numbers.put("benefit.least", rules.leastBenefit());
      return new SessionMove(
          session.session(),
          source,
          destination,
          String.format(
              Locale.ROOT,
              "%s's pressure is %.2f%s, %s's %.2f, the mean %.2f; this session causes %.0f %% of %1$s's load",
              source,
              from.belief(),
              from.hasWaits()
                  ? " (" + from.load().pressure().largest().name().toLowerCase(Locale.ROOT) + ")"
                  : "",
              destination,
              to.belief(),
              mean,
              Math.min(100, 100 * leaving / from.belief())),
          numbers);
    }
  }

  private @Nullable Found find(
      String service, ServerTrack from, List<ServerTrack> servers, double mean, Instant now) {
    Sample sample = from.load().sample();
    if (sample == null) {
      return null;
    }
    List<ServerTrack> drawn = draw(servers, from, service, Math.max(mean, mean(servers, true)));
    ServerTrack calmest = calmestByZone(servers, service).get(zones.apply(from.load().server()));
    Found best = null;
    for (SessionLoad session : sample.clients()) {
      double leaving = from.weight(session.session());
      boolean isWitness = from.needsWitnesses() && from.belief() < LAST_TWO * leaving;
      if (isWitness
          || Homing.keeps(from, session)
          || leaving <= rules.leastBenefit()
          || !mayMove(session, service, sample)
          || dataWaits.explain(session, from.load())) {
        continue;
      }
      List<ServerTrack> destinations = new ArrayList<>(drawn);
      for (ServerId local : mostLocal(session.locality(), from.load().server())) {
        ServerTrack to = tracks.get(local);
        if (to != null && !drawn.contains(to) && isDestination(to, from, service)) {
          destinations.add(to);
        }
      }
      if (calmest != null
          && isIn(session.zone(), from.load())
          && Homing.hasRoom(calmest, predicted(calmest))) {
        destinations.removeIf(to -> !isIn(session.zone(), to.load()));
        if (calmest != from && !Homing.hasRoom(from, from.belief())) {
          destinations.add(calmest); // Even if it counts as hot, beside an idle zone.
        }
      }
      for (ServerTrack to : destinations) {
        best = better(best, weigh(session, leaving, from, to, mean, now));
      }
    }
    return best;
  }

  private boolean mayMove(SessionLoad session, String service, Sample sample) {
    return session.service().equals(service)
        && !underWay.contains(session.session())
        && !session.since().plus(rules.settle()).isAfter(sample.takenAt());
  }

  private static @Nullable Found better(@Nullable Found one, @Nullable Found other) {
    if (one == null || other == null) {
      return one == null ? other : one;
    }
    return other.score() > one.score() ? other : one;
  }

  /** Draws some servers below the mean at random, plus a cold server if there is any. */
  private List<ServerTrack> draw(
      List<ServerTrack> servers, ServerTrack from, String service, double mean) {
    List<ServerTrack> cold = new ArrayList<>();
    List<ServerTrack> cool = new ArrayList<>();
    for (ServerTrack server : servers) {
      if (predicted(server) < mean && isDestination(server, from, service)) {
        cool.add(server);
        if (server.temperature() == Temperature.COLD) {
          cold.add(server);
        }
      }
    }
    List<ServerTrack> drawn = new ArrayList<>();
    if (!cold.isEmpty()) {
      ServerTrack one = cold.get(random.nextInt(cold.size()));
      drawn.add(one);
      cool.remove(one);
    }
    int wanted = Math.max(rules.choices(), drawn.size());
    while (drawn.size() < wanted && !cool.isEmpty()) {
      int index = random.nextInt(cool.size());
      drawn.add(cool.get(index));
      cool.set(index, cool.get(cool.size() - 1));
      cool.remove(cool.size() - 1);
    }
    return drawn;
  }

  private boolean isDestination(ServerTrack to, ServerTrack from, String service) {
    return to != from
        && to.temperature() != Temperature.HOT
        && takesMoves(to, service)
        && predicted(to) < from.belief();
  }

  private boolean takesMoves(ServerTrack server, String service) {
    return server.load().admits(service) && !isStarved.test(server.load().server());
  }

  /** The server's estimated pressure, including new clients sent there as well as moves. */
  private double predicted(ServerTrack server) {
    ServerLoad load = server.load();
    return server.belief() + Math.max(0, load.reserved() - underWay.arriving(load.server()));
  }

  private @Nullable Found weigh(
      SessionLoad session,
      double leaving,
      ServerTrack from,
      ServerTrack to,
      double mean,
      Instant now) {
    Sample source = from.load().sample();
    Sample destination = to.load().sample();
    if (source == null
        || destination == null
        || !history.mayGo(session.session(), from, to, now)
        || (from.hasWaits() && destination.waits() == null && predicted(to) >= NEARLY_FULL)) {
      return null;
    }
    double shareThere = session.locality().getOrDefault(from.load().server(), 0.0);
    double shareHere = session.locality().getOrDefault(to.load().server(), 0.0);
    double there = leaving * rules.withForwarding(shareHere) / rules.withForwarding(shareThere);
    Arrival arrival =
        from.hasWaits() || to.hasWaits()
            ? Arrival.byWaits(there, from, to)
            : Arrival.byKnees(there, source, destination);
    double arriving = arrival.expected();
    double before = from.belief();
    double after = Math.max(before - leaving, predicted(to) + arrival.atMost());
    double benefit = before - after;
    if (benefit <= rules.leastBenefit()) {
      return null;
    }
    double score =
        benefit
            + rules.locality() * leaving * (shareHere - shareThere)
            // Prefer a destination that the move doesn't make hot.
            - Math.max(0, predicted(to) + arriving - mean * rules.leave());
    if (serves(destination, session.client()) && !servesAnother(source, session)) {
      score -= rules.sibling() * leaving;
      if (score <= rules.leastBenefit()) {
        return null;
      }
    }
    return new Found(session, to, leaving, arriving, benefit, score);
  }

  private static boolean serves(Sample sample, String client) {
    for (SessionLoad session : sample.clients()) {
      if (session.client().equals(client)) {
        return true;
      }
    }
    return false;
  }

  private static boolean servesAnother(Sample sample, SessionLoad than) {
    for (SessionLoad session : sample.clients()) {
      if (session.client().equals(than.client()) && !session.session().equals(than.session())) {
        return true;
      }
    }
    return false;
  }

  /** Returns at most two servers that hold most of the blocks, best first. */
  private static List<ServerId> mostLocal(
      Map<ServerId, Double> locality, @Nullable ServerId except) {
    if (locality.isEmpty()) {
      return List.of();
    }
    return locality.entrySet().stream()
        .filter(each -> !each.getKey().equals(except))
        .sorted(
            Map.Entry.<ServerId, Double>comparingByValue(Comparator.reverseOrder())
                .thenComparing(Map.Entry.comparingByKey()))
        .limit(LOCAL_PLACES)
        .map(Map.Entry::getKey)
        .toList();
  }
}
