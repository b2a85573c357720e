package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.ImpairmentDetector;
import io.sandrift.load.pressure.PressureFormula;
import io.sandrift.load.pressure.TypicalServer;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.sample.Waits;
import io.sandrift.load.view.Liveness;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Simulates servers whose links are the bottleneck, under the adaptive policy. Each session keeps
 * four reads of 64 KiB outstanding, and gets an equal share of its server's link.
 */
final class LinkedCluster {

  private static final PressureFormula FORMULA = PressureFormula.DEFAULT;
  private static final double READ_BYTES = 65_536;
  private static final double DEPTH = 4;

  /** Each server's link in Mbit/s. */
  final double[] mbits;

  /** The share of commands that each server fails. */
  final double[] failing;

  /** The server whose samples lack waits, as those of an old version do; -1 for none. */
  int old = -1;

  /** The server that serves ten times slower than its pressure says; -1 for none. */
  int deceiving = -1;

  /** Changes what the servers report. */
  UnaryOperator<Sample> reported = sample -> sample;

  /** The commands that each session has inside its server. */
  double queue = 0.01;

  Map<ServerId, Double> locality = Map.of();

  /** The servers that take no sessions. */
  final Set<Integer> draining = new HashSet<>();

  final List<SessionMove> moves = new ArrayList<>();
  private final BalancingPolicy policy;
  private final Random random;
  private final List<ImpairmentDetector> impairments = new ArrayList<>();
  private final List<Integer> places = new ArrayList<>();
  private final Map<Integer, Instant> since = new HashMap<>();
  private Instant now = Loads.NOW;
  private SystemLoad view = SystemLoad.EMPTY;

  /** Begins with the given number of sessions on each server, and links of 80 Mbit/s. */
  LinkedCluster(long seed, int... sessions) {
    policy = (BalancingPolicy) new PolicySpec("adaptive", Map.of()).create(Loads.inputs(seed));
    random = new Random(seed);
    mbits = new double[sessions.length];
    failing = new double[sessions.length];
    for (int server = 0; server < sessions.length; server++) {
      mbits[server] = 80;
      impairments.add(new ImpairmentDetector(FORMULA, 0));
      for (int i = 0; i < sessions[server]; i++) {
        places.add(server);
      }
    }
  }

  static ServerId id(int server) {
    return new ServerId("s" + server);
  }

  int sessionsAt(int server) {
    return (int) places.stream().filter(place -> place == server).count();
  }

  SystemLoad view() {
    return view;
  }

  Instant now() {
    return now;
  }

  void run(int seconds) {
    for (int second = 0; second < seconds; second++) {
      measure();
      for (SessionMove move : policy.balance(Loads.GOLD, view, now)) {
        int session = Integer.parseInt(move.session());
        places.set(session, Integer.parseInt(move.to().value().substring(1)));
        since.put(session, now);
        moves.add(move);
        policy.moved(move, true, now);
      }
    }
  }

  /** Lets time pass without moves. */
  void watch(int seconds) {
    for (int second = 0; second < seconds; second++) {
      measure();
    }
  }

  private void measure() {
    now = now.plusSeconds(1);
    List<Sample> samples =
        IntStream.range(0, mbits.length).mapToObj(this::sample).map(reported).toList();
    List<ServerLoad> loads = new ArrayList<>();
    for (int server = 0; server < mbits.length; server++) {
      List<Sample> others = new ArrayList<>(samples);
      Sample own = others.remove(server);
      if (server != old) {
        own = impairments.get(server).evaluate(own, TypicalServer.of(others, FORMULA));
      }
      loads.add(
          new ServerLoad(
              id(server),
              Liveness.ALIVE,
              draining.contains(server),
              Set.of(),
              own,
              FORMULA.of(own),
              0,
              now));
    }
    view = SystemLoad.of(now, loads);
  }

  private Sample sample(int server) {
    int count = sessionsAt(server);
    double reads = count == 0 ? 0 : mbits[server] * 1e6 / 8 / READ_BYTES;
    double waitMillis = count == 0 ? 0 : 1000 * count * DEPTH / reads;
    double slower = server == deceiving ? 10 : 1;
    List<SessionLoad> clients = new ArrayList<>();
    for (int session = 0; session < places.size(); session++) {
      if (places.get(session) == server) {
        double own = reads / count / slower;
        clients.add(
            new SessionLoad(
                "" + session,
                "host-" + session,
                Loads.GOLD,
                since.getOrDefault(session, Instant.EPOCH),
                own,
                READ_BYTES * own,
                queue,
                locality,
                waitMillis * slower,
                failing[server],
                null,
                false,
                "",
                null));
      }
    }
    Waits waits =
        new Waits(
            waitMillis * (1 + 0.1 * random.nextGaussian()),
            0,
            0,
            0,
            count == 0 ? 0 : failing[server],
            count * DEPTH,
            0,
            null,
            0,
            0);
    return new Sample(
        id(server),
        now.getEpochSecond(),
        now,
        Duration.ofSeconds(1),
        count,
        queue * count,
        32,
        reads,
        0,
        READ_BYTES * reads,
        0,
        0,
        0,
        0,
        0,
        count == 0 ? 0 : Math.min(1, mbits[server] / 80),
        0,
        0,
        0,
        0,
        0,
        0,
        List.of(),
        clients,
        0,
        server == old ? null : waits,
        null);
  }
}
