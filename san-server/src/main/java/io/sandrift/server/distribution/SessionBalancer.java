package io.sandrift.server.distribution;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.server.distribution.policy.SessionMove;
import io.sandrift.server.net.Trace;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Balances iSCSI sessions across the servers while this server is the elected master. Once a second
 * it asks the balancing policies for session moves, orders them, and reports the results back to
 * the policies. Confined to the {@code distribution} thread.
 */
final class SessionBalancer {

  private static final Logger LOG = LoggerFactory.getLogger(SessionBalancer.class);

  private static final Duration WINDOW = Duration.ofSeconds(1);

  private final SessionAllocator allocator;
  private final MasterElection election;
  private final DistributionEnvironment environment;
  private final Worker thread;
  private final BiFunction<DistributionMessages.Order, ServerId, CompletableFuture<Void>> move;

  /**
   * @param move orders a session's current server to move it
   */
  SessionBalancer(
      SessionAllocator allocator,
      MasterElection election,
      DistributionEnvironment environment,
      Worker thread,
      BiFunction<DistributionMessages.Order, ServerId, CompletableFuture<Void>> move) {
    this.allocator = allocator;
    this.election = election;
    this.environment = environment;
    this.thread = thread;
    this.move = move;
  }

  void start() {
    OnDemandTask windows =
        thread.whileNeeded(
            WINDOW,
            () -> {
              balanceOnce();
              return environment.members().size() > 1;
            });
    environment.onNewMember(windows::wake);
    windows.wake();
  }

  private void balanceOnce() {
    if (election.ownEpoch() == 0) {
      return;
    }
    for (String service : services()) {
      for (SessionMove each : allocator.balance(service)) {
        LOG.info(
            "Moving session {} from {} to {}: {}",
            each.session(),
            each.from(),
            each.to(),
            each.reason());
        carryOut(service, each);
      }
    }
  }

  private void carryOut(String service, SessionMove each) {
    DistributionMessages.Order order =
        new DistributionMessages.Order(
            each.session(),
            each.to().value(),
            allocator.policy(service).name(),
            each.reason(),
            each.numbers(),
            Trace.begin().toString());
    move.apply(order, each.from())
        .whenCompleteAsync(
            (done, failure) -> allocator.moved(service, each, failure == null), thread)
        .exceptionally(FaultHandler::endOfChain);
  }

  /** Returns the types of service whose sessions put load on some server. */
  private Set<String> services() {
    Set<String> services = new TreeSet<>();
    for (ServerLoad server : environment.load().servers().values()) {
      Sample sample = server.sample();
      if (sample != null) {
        sample.clients().stream().map(SessionLoad::service).forEach(services::add);
      }
    }
    return services;
  }
}
