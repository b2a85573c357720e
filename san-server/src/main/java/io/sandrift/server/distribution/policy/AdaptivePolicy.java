package io.sandrift.server.distribution.policy;

import io.sandrift.load.link.Link;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.view.Liveness;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.distribution.policy.LoadEstimate.Temperature;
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
 * The default distribution policy: sends new clients to servers that hold the clients' blocks and
 * have low pressure (normalised load: 0 is idle, and 1 is saturated). It also moves established
 * sessions to such servers, away from servers whose pressure stays above the others'.
 *
 * <p>A host is preferably served on its own machine, or else in its zone, within the limits that
 * {@link SessionAffinity} sets.
 *
 * <p>The policy prefers to do nothing. A server must be hot or cold (well above or below the mean
 * pressure) for several sampling windows in a row, by more than the noise of its samples. A moved
 * session stays for a while. The cluster has a budget of moves, and each move must gain more than
 * it costs. A server from which moves didn't help is left alone, and a move that hurt its session
 * isn't repeated. Moves that are decided but not yet measured count as done, so that stale samples
 * don't cause a second move.
 *
 * <p>A server that is limited by its link to the other servers is left to {@link LinkMoveSearch}.
 */
final class AdaptivePolicy implements BalancingPolicy {

  static final PolicyKind KIND =
      new PolicyKind(
          "adaptive",
          "By predicted pressure and locality; also moves established sessions, with damping.",
          AdaptiveRules.PARAMETERS,
          (values, inputs) -> new AdaptivePolicy(AdaptiveRules.of(values), inputs));

  /** How many of the servers that hold most of a session's blocks are considered. */
  private static final int LOCAL_CANDIDATES = 2;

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
  private final CandidateServers candidates = new CandidateServers();
  private final PendingLoad pendingLoad = new PendingLoad();
  private final Map<ServerId, LoadEstimate> estimates = new HashMap<>();
  private final PendingSessionMoves pendingMoves = new PendingSessionMoves();
  private final MoveBudget budget = new MoveBudget();
  private final BackendWaitDetector dataWaits = new BackendWaitDetector();
  private final MoveHistory history;
  private final SessionAffinity affinity;
  private final LinkMoveSearch links;
  private final Function<ServerId, String> zones;
  private final Predicate<ServerId> isStarved;

  AdaptivePolicy(AdaptiveRules rules, PolicyInputs inputs) {
    this.rules = rules;
    this.random = inputs.random();
    this.zones = inputs.zones();
    this.isStarved = inputs.isStarved();
    this.history = new MoveHistory(rules);
    this.links = new LinkMoveSearch(rules);
    this.affinity = new SessionAffinity(rules);
  }

  @Override
  public String name() {
    return KIND.name();
  }

  private boolean isIn(String zone, ServerLoad server) {
    return !zone.isEmpty() && zone.equals(zones.apply(server.server()));
  }

  // ---- new clients ----

  @Override
  public Optional<Allocation> allocate(AllocationRequest request, SystemLoad load, Instant now) {
    candidates.analyze(load, request.service());
    List<ServerLoad> all = candidates.candidates(request.refused());
    if (all.isEmpty()) {
      return Optional.empty();
    }
    Map<String, Double> numbers = new TreeMap<>();
    ServerLoad anywhere = best(all, request, numbers, now);
    int compared = numbers.size();
    List<ServerLoad> inZone =
        all.stream()
            .filter(
                server -> isIn(request.zone(), server) && attracts(server, anywhere, request, now))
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
            .filter(near -> attracts(near, otherwise, request, now))
            .findFirst()
            .orElse(otherwise);
    double predicted = pendingLoad.predicted(best, now);
    double share = request.locality().getOrDefault(best.server(), 0.0);
    numbers.put("predicted." + best.server(), predicted);
    numbers.put("locality." + best.server(), share);
    pendingLoad.add(best.server(), arriving(best, request), now);
    // Without String.format, which would cost more than the decision.
    String reason =
        best.server()
            + nearness(
                    best.server().equals(request.ownServer()),
                    best.server().equals(request.homeServer()),
                    isIn(request.zone(), best))
                .orElse(" is the best of " + compared)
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
    List<ServerLoad> compared =
        new ArrayList<>(CandidateServers.some(all, rules.choices(), random));
    for (ServerId local : bestByLocality(request.locality(), null)) {
      all.stream()
          .filter(server -> server.server().equals(local) && !compared.contains(server))
          .findFirst()
          .ifPresent(compared::add);
    }
    ServerLoad best = all.get(0);
    double lowest = Double.POSITIVE_INFINITY;
    for (ServerLoad server : compared) {
      double score = score(server, request, now);
      numbers.put("score." + server.server(), score);
      if (score < lowest) {
        lowest = score;
        best = server;
      }
    }
    return best;
  }

  private boolean attracts(
      ServerLoad near, ServerLoad otherwise, AllocationRequest request, Instant now) {
    return SessionAffinity.admits(
        near, request, pendingLoad.predicted(near, now), pendingLoad.predicted(otherwise, now));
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
    return pendingLoad.predicted(server, now)
        + arriving
        - rules.locality() * share * arriving
        + rules.crowd() * candidates.crowd(server, pendingLoad.sessions(server, now))
        + (request.siblings().contains(server.server()) ? rules.sibling() : 0);
  }

  // ---- established sessions ----

  @Override
  public List<SessionMove> balance(String service, SystemLoad load, Instant now) {
    List<LoadEstimate> servers = observe(service, load, now);
    history.observe(load, now);
    dataWaits.observe(load, now);
    if (servers.size() < 2) {
      return List.of();
    }
    double mean = mean(servers);
    if (mean <= 0) {
      return List.of();
    }
    boolean allLow = servers.stream().allMatch(each -> each.smoothedPressure() < rules.low());
    // Waits tell saturated servers apart, so a difference in them is always worth a move.
    boolean allHigh =
        servers.stream()
            .allMatch(each -> each.smoothedPressure() > rules.high() && !each.hasWaits());
    boolean anyUnequal = false;
    long sessions = 0;
    for (LoadEstimate server : servers) {
      boolean worthwhile = !allHigh || server.smoothedPressure() > rules.highEnter() * mean;
      server.updateTemperature(mean, !allLow && worthwhile, now);
      server.evaluateTrial(now);
      anyUnequal |= server.temperature() != Temperature.NORMAL;
      sessions += server.load().sessions();
    }
    double rate = Math.max(rules.movesPerSecond(), rules.moveShare() * sessions);
    budget.fill(rate, now);

    int freeMoveSlots = (int) Math.ceil(rate * UNFINISHED_SECONDS) - pendingMoves.unfinished();
    List<SessionMove> moves = new ArrayList<>(relieveLinks(service, servers, freeMoveSlots, now));
    if (anyUnequal) {
      moves.addAll(search(service, servers, freeMoveSlots - moves.size(), now));
    }
    return moves.isEmpty() && freeMoveSlots > 0 && !budget.isEmpty()
        ? findReturn(service, servers, now).stream().toList()
        : moves;
  }

  private List<SessionMove> relieveLinks(
      String service, List<LoadEstimate> servers, int freeMoveSlots, Instant now) {
    LinkMoveSearch.Rules allowed =
        new LinkMoveSearch.Rules() {
          @Override
          public boolean mayLeave(SessionLoad session, LoadEstimate from) {
            return mayMove(session, service, from.sample())
                && !SessionAffinity.keeps(from, session);
          }

          @Override
          public boolean mayArrive(SessionLoad session, LoadEstimate from, LoadEstimate to) {
            return takesMoves(to, service)
                && !to.isImpaired()
                && !isLoadedOtherwise(to)
                && history.allowsMove(session.session(), from, to, now)
                && !joinsSibling(session, from.sample(), to.sample());
          }

          @Override
          public boolean isInHostsZone(SessionLoad session, LoadEstimate server) {
            return isIn(session.zone(), server.load());
          }
        };
    List<SessionMove> moves = new ArrayList<>();
    for (LinkMoveSearch.Found found :
        links.search(servers, allowed, Math.min(freeMoveSlots, budget.available()), now)) {
      SessionMove move = found.move();
      budget.take();
      pendingMoves.begin(move, 0, 0, now);
      history.decided(move, found.demand().session(), now);
      moves.add(move);
    }
    return moves;
  }

  /** Commands also queue at a server whose sessions wait for another one's link. */
  private static boolean isLoadedOtherwise(LoadEstimate server) {
    Link link = server.load().link();
    return !server.isLimitedByLink()
        && server.load().pressure().value() >= NEARLY_FULL
        && switch (server.load().pressure().largest()) {
          case CPU, PROCESSOR, ERRORS, NETWORK -> true;
          case LINK -> link == null || !link.carriesHosts();
          case DEPTH, LATENCY, STORAGE, DISK, PEERS -> false;
        };
  }

  /** Sends at most one session back to its home server, or into its host's zone. */
  private Optional<SessionMove> findReturn(
      String service, List<LoadEstimate> servers, Instant now) {
    double lowest = servers.stream().mapToDouble(this::predicted).min().orElse(0);
    Map<String, LoadEstimate> idlest = idlestByZone(servers, service);
    for (LoadEstimate from : servers) {
      Sample sample = Objects.requireNonNull(from.load().sample());
      for (SessionLoad session : sample.clients()) {
        for (LoadEstimate home : homes(session, from, idlest.get(session.zone()))) {
          double weight = from.weight(session.session());
          double elsewhere = Math.max(0, Math.min(lowest, from.smoothedPressure() - weight));
          if (mayMove(session, service, sample)
              && history.allowsMove(session.session(), from, home, now)
              && affinity.mayReturn(session, weight, predicted(home), elsewhere, now)) {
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
  private List<LoadEstimate> homes(
      SessionLoad session, LoadEstimate from, @Nullable LoadEstimate inZone) {
    List<LoadEstimate> homes = new ArrayList<>();
    boolean isInZone = isIn(session.zone(), from.load());
    if (inZone != null && !isInZone) {
      homes.add(inZone);
    }
    LoadEstimate home = session.homeServer() == null ? null : estimates.get(session.homeServer());
    if (home == null
        || home == from
        || home.isImpaired()
        || !takesMoves(home, session.service())
        || isLeftForItsLink(session, home)) {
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

  /** A session that a busy link has sent away stays away, so that its data can follow. */
  private static boolean isLeftForItsLink(SessionLoad session, LoadEstimate home) {
    Link link = home.load().link();
    return link != null && link.isBusy() && !session.isHostAtHome();
  }

  /** For each zone, the unimpaired server with the lowest pressure that takes sessions. */
  private Map<String, LoadEstimate> idlestByZone(List<LoadEstimate> servers, String service) {
    Map<String, LoadEstimate> idlest = new HashMap<>();
    for (LoadEstimate server : servers) {
      String zone = zones.apply(server.load().server());
      if (!zone.isEmpty() && !server.isImpaired() && takesMoves(server, service)) {
        idlest.merge(zone, server, (one, other) -> predicted(other) < predicted(one) ? other : one);
      }
    }
    return idlest;
  }

  private SessionMove beginReturn(
      SessionLoad session, LoadEstimate from, LoadEstimate home, Instant now) {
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
            Map.of(
                "pressure.from", from.smoothedPressure(), "pressure.to", home.smoothedPressure()));
    budget.take();
    affinity.noteReturn(session.session(), now);
    pendingMoves.begin(move, weight, weight, now);
    history.decided(move, session, now);
    from.recordArrival(-weight);
    home.recordArrival(weight);
    return move;
  }

  @Override
  public void moved(SessionMove move, boolean succeeded, Instant now) {
    if (succeeded) {
      pendingMoves.succeeded(move.session(), now);
      history.succeeded(move, now);
      return;
    }
    links.failed(move.session());
    PendingSessionMoves.Failed failed = pendingMoves.failed(move.session());
    if (failed != null) {
      LoadEstimate from = estimates.get(move.from());
      LoadEstimate to = estimates.get(move.to());
      if (from != null) {
        from.recordArrival(failed.leaving());
      }
      if (to != null) {
        to.recordArrival(-failed.arriving());
      }
      history.failed(move.session(), now);
    }
  }

  /** Updates and returns the load estimates of the servers to evaluate. */
  private List<LoadEstimate> observe(String service, SystemLoad load, Instant now) {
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
    pendingMoves.compare(measured, now);
    estimates.keySet().retainAll(measured.keySet());
    double mean = mean(estimates.values());
    List<LoadEstimate> servers = new ArrayList<>(counted.size());
    for (ServerLoad server : counted) {
      double change = pendingMoves.change(server.server());
      LoadEstimate estimate = estimates.get(server.server());
      if (estimate == null) {
        estimate = new LoadEstimate(rules, server, change, now);
        estimates.put(server.server(), estimate);
      } else {
        estimate.observe(server, change, mean);
      }
      servers.add(estimate);
    }
    return servers;
  }

  /**
   * The mean pressure. It leaves out stuck servers, because one whose clients wait very long would
   * make all others look cold.
   */
  private static double mean(Iterable<LoadEstimate> servers) {
    double mean = mean(servers, false);
    return mean > 0 ? mean : mean(servers, true);
  }

  private static double mean(Iterable<LoadEstimate> servers, boolean countsStuck) {
    double sum = 0;
    int count = 0;
    for (LoadEstimate server : servers) {
      if (countsStuck || !server.isStuck()) {
        sum += server.smoothedPressure();
        count++;
      }
    }
    return count == 0 ? 0 : sum / count;
  }

  private List<SessionMove> search(
      String service, List<LoadEstimate> servers, int freeMoveSlots, Instant now) {
    List<SessionMove> moves = new ArrayList<>();
    Set<LoadEstimate> done = new HashSet<>();
    boolean isOnlyHot = false;
    while (moves.size() < freeMoveSlots && !budget.isEmpty()) {
      double mean = mean(servers);
      LoadEstimate from = source(servers, done, mean, now);
      if (from == null || (isOnlyHot && from.temperature() != Temperature.HOT)) {
        return moves;
      }
      MoveCandidate found = find(service, from, servers, mean, now);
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
      pendingMoves.begin(move, found.leaving(), found.arriving(), now);
      history.decided(move, found.session(), now);
      from.recordDeparture(found.leaving(), mean, now);
      found.to().recordArrival(found.arriving());
      moves.add(move);
    }
    return moves;
  }

  private boolean hasSettlingSession(LoadEstimate server, Instant now) {
    Sample sample = server.load().sample();
    return sample != null
        && sample.clients().stream().anyMatch(each -> history.isSettling(each.session(), now));
  }

  /**
   * Returns the hottest server. If none is hot but some are cold, returns the server with the
   * highest pressure.
   */
  private @Nullable LoadEstimate source(
      List<LoadEstimate> servers, Set<LoadEstimate> done, double mean, Instant now) {
    boolean anyCold = false;
    for (LoadEstimate server : servers) {
      anyCold |= server.temperature() == Temperature.COLD && server.smoothedPressure() < mean;
    }
    LoadEstimate hottest = null;
    for (LoadEstimate server : servers) {
      boolean gives =
          server.temperature() == Temperature.HOT
              ? server.isStillHot(mean)
              : anyCold && server.smoothedPressure() > mean;
      // A server stays hot, and its average high, for a while after its load has ended.
      boolean isLoaded =
          Math.min(server.smoothedPressure(), server.load().pressure().value()) >= rules.low();
      if (gives
          && isLoaded
          && !server.isLimitedByLink()
          && !server.hadAFullLink(now)
          && !done.contains(server)
          && !server.isHeld(now)
          && !server.isResting(now)
          && (hottest == null || server.smoothedPressure() > hottest.smoothedPressure())) {
        hottest = server;
      }
    }
    return hottest;
  }

  /** A move that is worth its cost. */
  private record MoveCandidate(
      SessionLoad session,
      LoadEstimate to,
      double leaving,
      double arriving,
      double benefit,
      double score) {

    SessionMove move(LoadEstimate from, double mean, AdaptiveRules rules) {
      ServerId source = from.load().server();
      ServerId destination = to.load().server();
      Map<String, Double> numbers = new TreeMap<>();
      numbers.put("pressure.from", from.smoothedPressure());
      numbers.put("pressure.to", to.smoothedPressure());
      numbers.put("pressure.mean", mean);
      numbers.put("session.leaving", leaving);
      numbers.put("session.arriving", arriving);
      numbers.put("locality.from", session.locality().getOrDefault(source, 0.0));
      numbers.put("locality.to", session.locality().getOrDefault(destination, 0.0));
      numbers.put("benefit", benefit);
      numbers.put("benefit.least", rules.minBenefit());
      return new SessionMove(
          session.session(),
          source,
          destination,
          String.format(
              Locale.ROOT,
              "%s's pressure is %.2f%s, %s's %.2f, the mean %.2f; this session causes %.0f %% of %1$s's load",
              source,
              from.smoothedPressure(),
              from.hasWaits()
                  ? " (" + from.load().pressure().largest().name().toLowerCase(Locale.ROOT) + ")"
                  : "",
              destination,
              to.smoothedPressure(),
              mean,
              Math.min(100, 100 * leaving / from.smoothedPressure())),
          numbers);
    }
  }

  private @Nullable MoveCandidate find(
      String service, LoadEstimate from, List<LoadEstimate> servers, double mean, Instant now) {
    Sample sample = from.load().sample();
    if (sample == null) {
      return null;
    }
    List<LoadEstimate> drawn = draw(servers, from, service, Math.max(mean, mean(servers, true)));
    LoadEstimate idlest = idlestByZone(servers, service).get(zones.apply(from.load().server()));
    MoveCandidate best = null;
    for (SessionLoad session : sample.clients()) {
      double leaving = from.weight(session.session());
      boolean isNeededForDiagnosis =
          from.isDiagnosingImpairment() && from.smoothedPressure() < LAST_TWO * leaving;
      if (isNeededForDiagnosis
          || SessionAffinity.keeps(from, session)
          || leaving <= rules.minBenefit()
          || !mayMove(session, service, sample)
          || dataWaits.explain(session, from.load())) {
        continue;
      }
      List<LoadEstimate> destinations = new ArrayList<>(drawn);
      for (ServerId local : bestByLocality(session.locality(), from.load().server())) {
        LoadEstimate to = estimates.get(local);
        if (to != null && !drawn.contains(to) && isDestination(to, from, service)) {
          destinations.add(to);
        }
      }
      if (idlest != null
          && isIn(session.zone(), from.load())
          && SessionAffinity.hasSpareCapacity(idlest, predicted(idlest))) {
        destinations.removeIf(to -> !isIn(session.zone(), to.load()));
        if (idlest != from && !SessionAffinity.hasSpareCapacity(from, from.smoothedPressure())) {
          destinations.add(idlest); // Even if it counts as hot, beside an idle zone.
        }
      }
      for (LoadEstimate to : destinations) {
        best = better(best, evaluateMove(session, leaving, from, to, mean, now));
      }
    }
    return best;
  }

  private boolean mayMove(SessionLoad session, String service, Sample sample) {
    return session.service().equals(service)
        && !pendingMoves.contains(session.session())
        && !session.since().plus(rules.settle()).isAfter(sample.takenAt());
  }

  private static @Nullable MoveCandidate better(
      @Nullable MoveCandidate one, @Nullable MoveCandidate other) {
    if (one == null || other == null) {
      return one == null ? other : one;
    }
    return other.score() > one.score() ? other : one;
  }

  /** Draws some servers below the mean at random, plus a cold server if there is any. */
  private List<LoadEstimate> draw(
      List<LoadEstimate> servers, LoadEstimate from, String service, double mean) {
    List<LoadEstimate> cold = new ArrayList<>();
    List<LoadEstimate> cool = new ArrayList<>();
    for (LoadEstimate server : servers) {
      if (predicted(server) < mean && isDestination(server, from, service)) {
        cool.add(server);
        if (server.temperature() == Temperature.COLD) {
          cold.add(server);
        }
      }
    }
    List<LoadEstimate> drawn = new ArrayList<>();
    if (!cold.isEmpty()) {
      LoadEstimate one = cold.get(random.nextInt(cold.size()));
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

  private boolean isDestination(LoadEstimate to, LoadEstimate from, String service) {
    return to != from
        && (from.isImpaired() || !to.sample().hasFullLink())
        && to.temperature() != Temperature.HOT
        && takesMoves(to, service)
        && predicted(to) < from.smoothedPressure();
  }

  private boolean takesMoves(LoadEstimate server, String service) {
    return server.load().admits(service) && !isStarved.test(server.load().server());
  }

  /** The server's estimated pressure, including new clients sent there as well as moves. */
  private double predicted(LoadEstimate server) {
    ServerLoad load = server.load();
    return server.smoothedPressure()
        + Math.max(0, load.reserved() - pendingMoves.arriving(load.server()));
  }

  private @Nullable MoveCandidate evaluateMove(
      SessionLoad session,
      double leaving,
      LoadEstimate from,
      LoadEstimate to,
      double mean,
      Instant now) {
    Sample source = from.load().sample();
    Sample destination = to.load().sample();
    if (source == null
        || destination == null
        || !history.allowsMove(session.session(), from, to, now)
        || (from.hasWaits() && destination.waits() == null && predicted(to) >= NEARLY_FULL)) {
      return null;
    }
    double shareThere = session.locality().getOrDefault(from.load().server(), 0.0);
    double shareHere = session.locality().getOrDefault(to.load().server(), 0.0);
    double there = leaving * rules.withForwarding(shareHere) / rules.withForwarding(shareThere);
    AddedPressure arrival =
        from.hasWaits() || to.hasWaits()
            ? AddedPressure.byWaits(there, from, to)
            : AddedPressure.byKnees(there, source, destination);
    double arriving = arrival.expected();
    double before = from.smoothedPressure();
    double after = Math.max(before - leaving, predicted(to) + arrival.atMost());
    double benefit = before - after;
    if (benefit <= rules.minBenefit()) {
      return null;
    }
    double score =
        benefit
            + rules.locality() * leaving * (shareHere - shareThere)
            // Prefer a destination that the move doesn't make hot.
            - Math.max(0, predicted(to) + arriving - mean * rules.leave());
    if (joinsSibling(session, source, destination)) {
      score -= rules.sibling() * leaving;
      if (score <= rules.minBenefit()) {
        return null;
      }
    }
    return new MoveCandidate(session, to, leaving, arriving, benefit, score);
  }

  /** Whether a move brings a client's only session at one server to another that it uses. */
  private static boolean joinsSibling(SessionLoad session, Sample source, Sample destination) {
    return serves(destination, session.client()) && !servesAnother(source, session);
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
  private static List<ServerId> bestByLocality(
      Map<ServerId, Double> locality, @Nullable ServerId except) {
    if (locality.isEmpty()) {
      return List.of();
    }
    return locality.entrySet().stream()
        .filter(each -> !each.getKey().equals(except))
        .sorted(
            Map.Entry.<ServerId, Double>comparingByValue(Comparator.reverseOrder())
                .thenComparing(Map.Entry.comparingByKey()))
        .limit(LOCAL_CANDIDATES)
        .map(Map.Entry::getKey)
        .toList();
  }
}
