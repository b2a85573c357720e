package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a few servers and their sessions for the balancing policy, in virtual time with one
 * window per second. A session's demand is its number of commands in flight at a given time. A move
 * takes a second; gossip may be late.
 */
final class VirtualCluster {

  static final String GOLD = Loads.GOLD;

  /** A session, with its number of commands in flight as a function of the elapsed seconds. */
  static final class Session {
    final String name;
    final String client;
    final ToDoubleFunction<Double> demand;
    final Map<ServerId, Double> locality;
    ServerId at;
    Instant since;
    double measured;
    @Nullable ServerId homeServer;
    String zone = "";

    Session(
        String name,
        String client,
        ServerId at,
        ToDoubleFunction<Double> demand,
        Map<ServerId, Double> locality) {
      this.name = name;
      this.client = client;
      this.at = at;
      this.demand = demand;
      this.locality = locality;
      this.since = Loads.NOW.minus(Duration.ofHours(1));
    }
  }

  /** A move that was made, for the tests to look at. */
  record Made(String session, ServerId from, ServerId to, Instant at) {}

  final Map<ServerId, Double> knees = new TreeMap<>();
  final List<Session> sessions = new ArrayList<>();
  final List<Made> made = new ArrayList<>();
  double noise;

  /** A server's load that is independent of its sessions, as a share of its knee. */
  final Map<ServerId, Double> floor = new HashMap<>();

  /** The age in seconds of the view that the policy sees. */
  int gossipDelay;

  /** Whether moves succeed. */
  boolean movesSucceed = true;

  private final BalancingPolicy policy;
  private final Random random;
  private final Deque<SystemLoad> gossip = new ArrayDeque<>();
  private final List<SessionMove> inFlight = new ArrayList<>();
  private Instant now = Loads.NOW;
  private final Map<ServerId, Double> pressures = new TreeMap<>();

  VirtualCluster(BalancingPolicy policy, long seed) {
    this.policy = policy;
    this.random = new Random(seed);
  }

  void server(String id, double knee) {
    knees.put(Loads.id(id), knee);
  }

  void session(String name, String at, ToDoubleFunction<Double> demand) {
    sessions.add(new Session(name, "client-" + name, Loads.id(at), demand, Map.of()));
  }

  /** Adds a session whose volume has a home server. It weighs more elsewhere. */
  void session(String name, String at, String home, ToDoubleFunction<Double> demand) {
    Session session =
        new Session(name, "client-" + name, Loads.id(at), demand, Map.of(Loads.id(home), 1.0));
    session.homeServer = Loads.id(home);
    sessions.add(session);
  }

  void run(Duration time) {
    for (long second = 0; second < time.toSeconds(); second++) {
      window();
    }
  }

  Instant now() {
    return now;
  }

  double elapsed() {
    return Duration.between(Loads.NOW, now).toMillis() / 1000.0;
  }

  private void window() {
    now = now.plusSeconds(1);
    gossip.addLast(measure());
    while (gossip.size() > gossipDelay + 1) {
      gossip.removeFirst();
    }
    List<SessionMove> ended = new ArrayList<>(inFlight);
    inFlight.clear();
    for (SessionMove move : ended) {
      if (movesSucceed) {
        Session session =
            sessions.stream().filter(s -> s.name.equals(move.session())).findFirst().orElseThrow();
        session.at = move.to();
        session.since = now;
        made.add(new Made(move.session(), move.from(), move.to(), now));
      }
      policy.moved(move, movesSucceed, now);
    }
    inFlight.addAll(policy.balance(GOLD, heard(gossip.getFirst()), now));
  }

  /** Marks a delayed view as received now, however old its samples are. */
  private SystemLoad heard(SystemLoad late) {
    List<ServerLoad> loads = new ArrayList<>();
    for (ServerLoad load : late.servers().values()) {
      loads.add(
          new ServerLoad(
              load.server(),
              load.liveness(),
              load.isDraining(),
              load.services(),
              load.sample(),
              load.pressure(),
              load.reserved(),
              now));
    }
    return SystemLoad.of(now, loads);
  }

  private SystemLoad measure() {
    Map<ServerId, List<SessionLoad>> clients = new HashMap<>();
    Map<ServerId, Double> depth = new HashMap<>();
    knees.forEach((id, knee) -> depth.put(id, floor.getOrDefault(id, 0.0) * knee));
    for (Session session : sessions) {
      double demand = 0;
      for (double before = 0.125; before < 1; before += 0.25) {
        demand += session.demand.applyAsDouble(elapsed() - before) / 4;
      }
      demand *= session.homeServer == null || session.homeServer.equals(session.at) ? 1 : 1.3;
      session.measured = Math.max(0, demand * (1 + noise * random.nextGaussian()));
      depth.merge(session.at, session.measured, Double::sum);
      clients
          .computeIfAbsent(session.at, key -> new ArrayList<>())
          .add(
              new SessionLoad(
                  session.name,
                  session.client,
                  GOLD,
                  session.since,
                  100 * session.measured,
                  409_600 * session.measured,
                  session.measured,
                  session.locality,
                  0,
                  0,
                  session.homeServer,
                  false,
                  session.zone,
                  null));
    }
    List<ServerLoad> loads = new ArrayList<>();
    knees.forEach(
        (id, knee) -> {
          List<SessionLoad> own = clients.getOrDefault(id, List.of());
          double pressure = depth.get(id) / knee;
          pressures.put(id, pressure);
          loads.add(
              Loads.server(id.value())
                  .knee(knee)
                  .pressure(pressure)
                  .sessions(own.size())
                  .at(now)
                  .load(own));
        });
    return SystemLoad.of(now, loads);
  }

  /** The imbalance of the true pressures, without random noise. */
  double imbalance() {
    Map<ServerId, Double> depth = new HashMap<>();
    knees.forEach((id, knee) -> depth.put(id, floor.getOrDefault(id, 0.0)));
    for (Session session : sessions) {
      depth.merge(
          session.at, session.demand.applyAsDouble(elapsed()) / knees.get(session.at), Double::sum);
    }
    double max = depth.values().stream().mapToDouble(Double::doubleValue).max().orElseThrow();
    double mean = depth.values().stream().mapToDouble(Double::doubleValue).average().orElseThrow();
    return max / mean;
  }

  /** How many sessions came back to a server sooner than {@code residence} after they left it. */
  long returned(Duration residence) {
    long count = 0;
    for (int i = 0; i < made.size(); i++) {
      for (int j = i + 1; j < made.size(); j++) {
        if (made.get(j).session().equals(made.get(i).session())
            && made.get(j).to().equals(made.get(i).from())
            && Duration.between(made.get(i).at(), made.get(j).at()).compareTo(residence) < 0) {
          count++;
        }
      }
    }
    return count;
  }
}
