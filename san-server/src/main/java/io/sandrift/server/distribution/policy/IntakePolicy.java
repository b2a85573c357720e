package io.sandrift.server.distribution.policy;

import io.sandrift.load.gossip.GossipPace;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.service.MeanPressure;
import io.sandrift.load.view.Liveness;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * A distribution policy that sends all new clients of a service to one server, the intake, until
 * its load passes a threshold. Clients stay where they were sent for as long as they are served.
 * {@link #assume} tells the policy which server is the intake. {@link #review} says whether that
 * should change, and counts the clients already sent to the intake as load.
 *
 * <p>While there is no intake, or the intake can't be used, the server with the lowest predicted
 * pressure serves the client. That alone doesn't make it the intake.
 */
public final class IntakePolicy implements AllocationPolicy {

  static final PolicyKind KIND =
      new PolicyKind(
          "intake",
          "All new clients go to one server, until its load passes a threshold.",
          IntakeRules.PARAMETERS,
          (values, inputs) -> new IntakePolicy(values, inputs.random()));

  private final IntakeRules rules;
  private final CandidateServers candidateServers = new CandidateServers();
  private final PendingLoad pendingLoad = new PendingLoad();
  private IntakeState state = IntakeState.initial("");

  /** The node that the intake is on, or was when it was last registered. */
  private String intakeNode = "";

  // This policy uses no randomness, because all servers must agree on the intake.
  @SuppressWarnings("UnusedVariable")
  IntakePolicy(PolicyValues values, RandomGenerator random) {
    this.rules = IntakeRules.of(values);
  }

  @Override
  public String name() {
    return KIND.name();
  }

  /** The rules by which the intake role changes hands. */
  public IntakeRules rules() {
    return rules;
  }

  /** Sets the current intake. An epoch older than the known epoch is refused. */
  public boolean assume(IntakeState next) {
    if (next.service().equals(state.service()) && !next.isAfter(state)) {
      return false;
    }
    state = next;
    intakeNode = "";
    return true;
  }

  /** The last state that was assumed. */
  public IntakeState state() {
    return state;
  }

  @Override
  public Optional<Allocation> allocate(AllocationRequest request, SystemLoad load, Instant now) {
    candidateServers.analyze(load, request.service());
    List<ServerLoad> candidates = candidateServers.candidates(request.refused());
    if (candidates.isEmpty()) {
      return Optional.empty();
    }
    ServerId intake = state.service().equals(request.service()) ? state.intake() : null;
    for (ServerLoad candidate : candidates) {
      if (candidate.server().equals(intake) && !keepsClientsWaiting(candidate)) {
        String reason =
            intake + " is the intake of " + request.service() + ", epoch " + state.epoch();
        return Optional.of(allocateTo(candidate, request, reason, now));
      }
    }
    ServerLoad instead =
        candidates.stream()
            .min(
                Comparator.comparingDouble((ServerLoad each) -> pendingLoad.predicted(each, now))
                    .thenComparing(ServerLoad::server))
            .orElseThrow();
    String reason =
        (intake == null
                ? "nobody is the intake of " + request.service()
                : "the intake, " + intake + ", can't be used now")
            + "; "
            + instead.server()
            + " has the lowest predicted pressure";
    return Optional.of(allocateTo(instead, request, reason, now));
  }

  /**
   * An intake above the threshold stays the intake if no server is below it. That must not send all
   * clients to a server where they wait longer than elsewhere.
   */
  private boolean keepsClientsWaiting(ServerLoad intake) {
    return intake.pressure().largest().bottleneck() != null
        && intake.pressure().value() > Math.max(1, rules.threshold());
  }

  /**
   * Whether the intake should change, from the viewpoint of the intake itself or of another server.
   */
  public Optional<IntakeChange> review(ServerId self, SystemLoad load, Instant now) {
    return review(self, load, NodeTopology.NONE, now);
  }

  /**
   * Reviews the intake when several servers may run on one machine. A successor on the same machine
   * is preferred.
   */
  public Optional<IntakeChange> review(
      ServerId self, SystemLoad load, NodeTopology nodes, Instant now) {
    return review(self, load, nodes, Instant.EPOCH, now);
  }

  /**
   * Reviews the intake, allowing for missed messages.
   *
   * @param listeningSince since when this server could receive the intake's messages; earlier time
   *     doesn't count as silence
   */
  public Optional<IntakeChange> review(
      ServerId self, SystemLoad load, NodeTopology nodes, Instant listeningSince, Instant now) {
    ServerId intake = state.intake();
    ServerLoad known = intake == null ? null : load.find(intake);
    if (known != null && known.liveness() != Liveness.DEAD) {
      intakeNode = nodes.node(known.server());
    }
    if (self.equals(intake)) {
      boolean isFine =
          known != null
              && takesClients(known, self)
              && loadOfNode(known, load, nodes, now) <= rules.threshold();
      // Fast path: this runs for each client, and the intake is usually fine.
      return isFine
          ? Optional.empty()
          : rules.asIntake(state, self, candidates(self, load, nodes, now), now);
    }
    Instant heardAt =
        known == null || known.heardAt().isBefore(listeningSince)
            ? listeningSince
            : known.heardAt();
    IntakeRules paced = rules.at(GossipPace.forMonitors(registered(load)).heartbeat());
    if (intake != null && now.isBefore(heardAt.plus(paced.silence()))) {
      return Optional.empty();
    }
    return paced.asOther(state, self, heardAt, candidates(self, load, nodes, now), now);
  }

  /** A server that is too busy to measure itself in time doesn't suspect itself of being dead. */
  private boolean takesClients(ServerLoad server, ServerId self) {
    return server.server().equals(self)
        ? !server.isDraining() && server.serves(state.service())
        : server.admits(state.service());
  }

  private List<IntakeCandidate> candidates(
      ServerId self, SystemLoad load, NodeTopology nodes, Instant now) {
    List<IntakeCandidate> candidates = new ArrayList<>();
    for (ServerLoad server : load.servers().values()) {
      if (server.serves(state.service())) {
        ServerId id = server.server();
        double predicted = pendingLoad.predicted(server, now);
        // A departed intake reports no node, so use the recorded one.
        String node = id.equals(state.intake()) ? intakeNode : nodes.node(id);
        candidates.add(
            new IntakeCandidate(
                id,
                node,
                Math.min(nodes.rating(id), Math.max(0, 1 - predicted)),
                loadOfNode(server, load, nodes, now),
                predicted,
                takesClients(server, self)));
      }
    }
    return candidates;
  }

  /**
   * The load of a server's node over all services, including the clients that were just sent there.
   */
  private double loadOfNode(ServerLoad server, SystemLoad load, NodeTopology nodes, Instant now) {
    Set<ServerId> instances = nodes.instances(server.server());
    if (instances.size() <= 1) {
      return pendingLoad.predicted(server, now);
    }
    MeanPressure mean = new MeanPressure();
    for (ServerId instance : instances) {
      ServerLoad each = load.find(instance);
      if (each != null && each.liveness() != Liveness.DEAD) {
        Sample sample = each.sample();
        mean.add(pendingLoad.predicted(each, now), sample == null ? 1 : sample.knee());
      }
    }
    return mean.value();
  }

  private static int registered(SystemLoad load) {
    int count = 0;
    for (ServerLoad server : load.servers().values()) {
      count += server.liveness() == Liveness.DEAD ? 0 : 1;
    }
    return count;
  }

  private Allocation allocateTo(
      ServerLoad server, AllocationRequest request, String reason, Instant now) {
    double predicted = pendingLoad.predicted(server, now);
    pendingLoad.add(
        server.server(), candidateServers.expectedAt(server, request.expectedPressure()), now);
    return new Allocation(
        server.server(),
        reason + String.format(Locale.ROOT, " (load %.2f)", predicted),
        Map.of("epoch", (double) state.epoch(), "predicted." + server.server(), predicted));
  }
}
