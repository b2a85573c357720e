package io.sandrift.deploy.simulation;

import io.sandrift.deploy.simulation.SimulatedNetwork.Flow;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.PressureFormula;
import io.sandrift.load.pressure.TypicalServer;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.distribution.policy.PolicySpec;
import io.sandrift.server.distribution.policy.SessionMove;
import io.sandrift.volume.catalog.Locality;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Simulates a {@link LinkScenario} in virtual time. In each second, the links are shared out, the
 * servers exchange their load, a real distribution policy moves sessions, and the real data planner
 * lets primaries follow them. For the first seconds, only the crowded servers admit hosts.
 */
final class LinkSimulation {

  static final int CROWDED_SECONDS = 20;

  private static final Instant ORIGIN = Instant.parse("2026-01-01T00:00:00Z");

  /** Among more servers, leaving one out doesn't change the typical server. */
  private static final int FEW_SERVERS = 12;

  final List<ServerId> servers = new ArrayList<>();
  final List<SimulatedHost> hosts = new ArrayList<>();

  private final LinkScenario scenario;
  private final String policyName;
  private final Random random;
  private final SimulatedNetwork network = new SimulatedNetwork();
  private final List<SimulatedSampler> samplers = new ArrayList<>();
  private final Map<String, SimulatedHost> bySession = new HashMap<>();
  private final SimulatedGossip gossip;
  private final PolicyRunner policy;
  private final SimulatedPlanner planner;
  private SystemLoad view = SystemLoad.EMPTY;
  private int seconds;

  private final List<Double> shares = new ArrayList<>();
  private final Set<ServerId> suspected = new TreeSet<>();
  private int moves;
  private int movedAt;

  LinkSimulation(LinkScenario scenario, String policyName, PolicySpec spec) {
    this.scenario = scenario;
    this.policyName = policyName;
    this.random = new Random(scenario.seed());
    for (int i = 0; i < scenario.servers(); i++) {
      SimulatedLink link =
          new SimulatedLink(new ServerId("s%03d".formatted(i)), scenario.bytesPerSecond(i));
      servers.add(link.server);
      network.add(link);
      samplers.add(new SimulatedSampler(link, network, scenario.isSpeedKnown(), this::noisy));
    }
    for (int i = 0; i < scenario.hosts(); i++) {
      addHost(i);
    }
    double meanReadShare = hosts.stream().mapToDouble(host -> host.readShare).average().orElse(0);
    double each = scenario.demand() * scenario.limit(meanReadShare) / hosts.size();
    hosts.forEach(host -> host.demand = each);

    SplittableRandom seeds = new SplittableRandom(scenario.seed());
    this.gossip =
        new SimulatedGossip(
            servers,
            scenario.gossipDelay().toMillis(),
            scenario.gossipLoss(),
            ORIGIN,
            seeds.split());
    for (int i = 0; i < servers.size(); i++) {
      gossip.booted(i, 0);
    }
    this.policy = new PolicyRunner(spec, true, Simulation.SERVICE, seeds.split());
    this.planner = new SimulatedPlanner(network, hosts, scenario.volumeBytes(), this::noisy);
  }

  private void addHost(int number) {
    ServerId crowded = servers.get(number * scenario.crowdedServers() / scenario.hosts());
    // Placement gives all servers equally many copies.
    List<ServerId> holders = new ArrayList<>(servers);
    Collections.rotate(holders, -number);
    if (scenario.locality() == Locality.LOCAL) {
      holders.remove(crowded);
      holders.add(0, crowded);
    }
    SimulatedHost host = new SimulatedHost(number, scenario, network, holders, crowded, ORIGIN);
    hosts.add(host);
    bySession.put(host.session, host);
  }

  /** Continues for so long, and returns the outcome since the start. */
  LinkOutcome run(Duration time) {
    for (long end = seconds + time.toSeconds(); seconds < end; ) {
      seconds++;
      carry();
      exchangeSamples();
      policy.balance(view, now()).forEach(this::move);
      planner.step(view, now(), Duration.ofSeconds(seconds));
    }
    return LinkOutcome.of(
        policyName,
        shares,
        moves,
        planner.handovers(),
        planner.copiedBytes(),
        Math.max(movedAt, planner.changedAt().toSeconds()),
        suspected.size());
  }

  /** The host logs in at another server by itself. */
  void logIn(SimulatedHost host, ServerId server) {
    host.moveTo(server, now());
  }

  /** The load as the policy last saw it. */
  SystemLoad view() {
    return view;
  }

  private void carry() {
    List<Flow> flows = new ArrayList<>(planner.flows());
    for (SimulatedHost host : hosts) {
      host.flow().bytesInFlight = noisy(scenario.queueDepth() * SimulatedHost.COMMAND_BYTES);
      host.flow().maxRate = noisy(host.demand);
      flows.add(host.flow());
    }
    network.carry(flows);
    double all = hosts.stream().mapToDouble(host -> host.flow().rate).sum();
    double read = hosts.stream().mapToDouble(host -> host.flow().rate * host.readShare).sum();
    shares.add(all == 0 ? 0 : all / scenario.limit(read / all));
  }

  private void exchangeSamples() {
    Map<ServerId, List<SimulatedHost>> sessions =
        hosts.stream().collect(Collectors.groupingBy(SimulatedHost::server));
    List<Sample> heard =
        view.alive().stream().map(ServerLoad::sample).filter(Objects::nonNull).toList();
    TypicalServer ofAll = TypicalServer.of(heard, PressureFormula.DEFAULT);
    for (int i = 0; i < servers.size(); i++) {
      ServerId server = servers.get(i);
      TypicalServer typical =
          servers.size() > FEW_SERVERS
              ? ofAll
              : TypicalServer.of(
                  heard.stream().filter(other -> !other.server().equals(server)).toList(),
                  PressureFormula.DEFAULT);
      Sample sample =
          samplers.get(i).sample(sessions.getOrDefault(server, List.of()), view, typical, now());
      if (sample.knownWaits().impairment() != null || planner.isSlow(server)) {
        suspected.add(server);
      }
      gossip.setDraining(i, seconds <= CROWDED_SECONDS && i >= scenario.crowdedServers());
      gossip.tell(i, sample, 1000L * seconds);
    }
    view = gossip.view(1000L * seconds);
  }

  private void move(SessionMove move) {
    SimulatedHost host = Objects.requireNonNull(bySession.get(move.session()));
    boolean isPossible = host.server().equals(move.from());
    if (isPossible) {
      host.moveTo(move.to(), now());
      moves++;
      movedAt = seconds;
    }
    policy.moved(move, isPossible, now());
  }

  private double noisy(double value) {
    return value * (1 + scenario.noise() * (2 * random.nextDouble() - 1));
  }

  private Instant now() {
    return ORIGIN.plusSeconds(seconds);
  }
}
