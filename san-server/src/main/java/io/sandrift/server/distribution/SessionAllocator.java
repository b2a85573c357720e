package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.distribution.policy.Allocation;
import io.sandrift.server.distribution.policy.AllocationPolicy;
import io.sandrift.server.distribution.policy.AllocationRequest;
import io.sandrift.server.distribution.policy.BalancingPolicy;
import io.sandrift.server.distribution.policy.IntakePolicy;
import io.sandrift.server.distribution.policy.PolicyInputs;
import io.sandrift.server.distribution.policy.RoundRobinPolicy;
import io.sandrift.server.distribution.policy.SessionMove;
import java.time.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies the distribution policies on this server: selects a server for a login, and proposes
 * session moves. It keeps one policy object for each type of service, and replaces it when an
 * administrator changes that service's policy. Confined to the {@code distribution} thread.
 */
final class SessionAllocator {

  private final DistributionEnvironment environment;
  private final Function<String, ServicePolicy> policies;
  private final Clock clock;

  private final SplittableRandom random = new SplittableRandom();
  private final Map<String, PolicyInstance> held = new HashMap<>();

  private record PolicyInstance(ServicePolicy made, AllocationPolicy policy) {}

  /**
   * @param policies returns the current policy of a type of service
   */
  SessionAllocator(
      DistributionEnvironment environment, Function<String, ServicePolicy> policies, Clock clock) {
    this.environment = environment;
    this.policies = policies;
    this.clock = clock;
  }

  AllocationPolicy policy(String service) {
    ServicePolicy wanted = policies.apply(service);
    PolicyInstance now = held.get(service);
    if (now == null || !now.made().equals(wanted)) {
      PolicyInputs inputs =
          new PolicyInputs(random.split(), environment::zoneOf, environment::isStarved);
      now = new PolicyInstance(wanted, wanted.spec().create(inputs));
      held.put(service, now);
    }
    return now.policy();
  }

  @Nullable IntakePolicy intake(String service) {
    return policy(service) instanceof IntakePolicy intake ? intake : null;
  }

  /** The types of service that this server has decided about so far. */
  Set<String> services() {
    return Set.copyOf(held.keySet());
  }

  Optional<Allocation> allocate(AllocationRequest request) {
    return policy(request.service()).allocate(request, environment.load(), clock.instant());
  }

  List<SessionMove> balance(String service) {
    return policy(service) instanceof BalancingPolicy balancing
        ? balancing.balance(service, environment.load(), clock.instant())
        : List.of();
  }

  /**
   * Records the master's selection, so that round robin continues from that server if the master
   * fails.
   */
  void selectedByMaster(String service, ServerId server) {
    if (policy(service) instanceof RoundRobinPolicy robin) {
      robin.follow(server);
    }
  }

  void moved(String service, SessionMove move, boolean succeeded) {
    if (policy(service) instanceof BalancingPolicy balancing) {
      balancing.moved(move, succeeded, clock.instant());
    }
  }

  /**
   * Builds the allocation request for a client's login.
   *
   * @param refused servers that won't take the client
   */
  AllocationRequest request(
      DistributionMessages.SessionRef who,
      String volume,
      String service,
      ServerId reached,
      Set<ServerId> refused) {
    SystemLoad load = environment.load();
    Set<ServerId> siblings = new HashSet<>();
    double expected = 0;
    for (ServerLoad server : load.servers().values()) {
      Sample sample = server.sample();
      if (sample == null) {
        continue;
      }
      for (SessionLoad session : sample.clients()) {
        if (session.session().equals(who.session())) {
          // The session's load on its previous server, relative to that server's capacity.
          expected = Math.max(expected, session.queue() / Math.max(1, sample.knee()));
        } else if (session.client().equals(who.initiator())) {
          siblings.add(server.server());
        }
      }
    }
    return new AllocationRequest(
        who.session(),
        who.initiator(),
        volume,
        service,
        reached,
        siblings,
        environment.locality(who.target()),
        expected,
        refused.size(),
        refused,
        null,
        environment.homeServer(who.target()).orElse(null),
        Optional.ofNullable(who.address()).flatMap(environment::serverAt).orElse(null),
        Optional.ofNullable(who.address() != null ? who.address() : who.loopback())
            .map(environment::zoneOfHost)
            .orElse(""));
  }
}
