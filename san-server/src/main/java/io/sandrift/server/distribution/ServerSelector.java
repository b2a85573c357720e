package io.sandrift.server.distribution;

import io.sandrift.load.view.ReservedLoad;
import io.sandrift.server.distribution.policy.Allocation;
import io.sandrift.server.distribution.policy.AllocationRequest;
import io.sandrift.server.net.peer.PeerRpc;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Selects the server for a login by this server's own policy objects, and asks the selected server
 * for a reservation. Confined to the {@code distribution} thread.
 */
final class ServerSelector {

  /**
   * How often selected servers may refuse before the client is served by the server that it
   * reached.
   */
  static final int MAX_REFUSALS = 2;

  private final DistributionEnvironment environment;
  private final SessionAllocator allocator;
  private final PeerRpc rpc;
  private final Executor thread;
  private final DistributionLimits limits;
  private final Clock clock;

  ServerSelector(
      DistributionEnvironment environment,
      SessionAllocator allocator,
      PeerRpc rpc,
      Executor thread,
      DistributionLimits limits,
      Clock clock) {
    this.environment = environment;
    this.allocator = allocator;
    this.rpc = rpc;
    this.thread = thread;
    this.limits = limits;
    this.clock = clock;
  }

  SessionAllocator allocator() {
    return allocator;
  }

  /**
   * Selects a server by the policy of the request's service.
   *
   * @param reached the server that the client has reached
   */
  Optional<LoginDecision> select(
      AllocationRequest request, DistributionMessages.SessionRef who, String reached) {
    return allocator
        .allocate(request)
        .map(
            (Allocation allocation) -> {
              Map<String, Double> numbers = new HashMap<>(allocation.numbers());
              numbers.put("expected", request.expectedPressure());
              return new LoginDecision(
                  allocation.server(),
                  new Assignment(
                      clock.millis(),
                      Assignment.Kind.ALLOCATION,
                      who.session(),
                      who.initiator(),
                      request.volume(),
                      request.service(),
                      reached,
                      allocation.server().value(),
                      allocator.policy(request.service()).name(),
                      environment.self().value(),
                      allocation.reason(),
                      numbers,
                      who.trace()),
                  false);
            });
  }

  /**
   * Asks the selected server to expect the client; the client's load counts there from now on.
   *
   * @param masterEpoch the epoch of the master that selected the server; 0 if no master did
   */
  CompletableFuture<DistributionMessages.Done> reserve(
      DistributionMessages.SessionRef who, LoginDecision decision, long masterEpoch) {
    double pressure = decision.assignment().numbers().getOrDefault("expected", 0.0);
    DistributionMessages.Reservation reservation =
        new DistributionMessages.Reservation(
            who, limits.arrival().toMillis(), pressure, masterEpoch, decision.assignment());
    environment.expect(
        new ReservedLoad(
            who.session(), decision.server(), pressure, clock.instant().plus(limits.arrival())));
    return rpc.ask(
            decision.server(), DistributionMessages.RESERVE, reservation, limits.reservation())
        .exceptionally(
            failure -> new DistributionMessages.Done(false, String.valueOf(failure.getMessage())))
        .thenApplyAsync(
            done -> {
              if (!done.ok()) {
                environment.cancelExpected(who.session());
              }
              return done;
            },
            thread);
  }
}
