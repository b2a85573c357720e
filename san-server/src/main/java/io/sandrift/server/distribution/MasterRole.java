package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.PressureFormula;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SampleFormatException;
import io.sandrift.load.sample.SampleJson;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.server.distribution.policy.AllocationRequest;
import io.sandrift.server.net.peer.PeerException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The master's side of choosing a server for a login. On another server's request it selects a
 * server, makes a reservation there, and then replies. Confined to the {@code distribution} thread.
 */
final class MasterRole {

  private static final Logger LOG = LoggerFactory.getLogger(MasterRole.class);

  private final DistributionEnvironment environment;
  private final MasterElection election;
  private final SessionAllocator allocator;
  private final ServerSelector selection;
  private final Executor thread;
  private final Clock clock;

  MasterRole(
      DistributionEnvironment environment,
      MasterElection election,
      SessionAllocator allocator,
      ServerSelector selection,
      Executor thread,
      Clock clock) {
    this.environment = environment;
    this.election = election;
    this.allocator = allocator;
    this.selection = selection;
    this.thread = thread;
    this.clock = clock;
  }

  /** Fails with {@link PeerException} when this server isn't the master. */
  CompletableFuture<DistributionMessages.Selected> select(DistributionMessages.Select asked) {
    long epoch = election.ownEpoch();
    if (epoch == 0) {
      return CompletableFuture.failedFuture(
          new PeerException(
              PeerException.Reason.REFUSED, environment.self() + " is not the master"));
    }
    return select(asked, epoch, new HashSet<>());
  }

  private CompletableFuture<DistributionMessages.Selected> select(
      DistributionMessages.Select asked, long epoch, Set<ServerId> refused) {
    ServerId reached = new ServerId(asked.reached());
    AllocationRequest request =
        allocator.request(asked.who(), asked.volume(), asked.service(), reached, refused);
    ServerLoad own = reportedLoad(reached, asked.sample());
    Optional<LoginDecision> decision =
        selection.select(own == null ? request : request.with(own), asked.who(), asked.reached());
    if (decision.isEmpty()) {
      return CompletableFuture.completedFuture(
          new DistributionMessages.Selected("", epoch, false, null));
    }
    LoginDecision made = decision.get();
    return selection
        .reserve(asked.who(), made, epoch)
        .thenComposeAsync(
            place -> {
              if (place.ok()) {
                return CompletableFuture.completedFuture(
                    new DistributionMessages.Selected(
                        made.server().value(), epoch, true, made.assignment()));
              }
              refused.add(made.server());
              return refused.size() >= ServerSelector.MAX_REFUSALS
                  ? CompletableFuture.completedFuture(
                      new DistributionMessages.Selected("", epoch, false, null))
                  : select(asked, epoch, refused);
            },
            thread);
  }

  /** Returns the load that the asking server reported in its request. */
  private @Nullable ServerLoad reportedLoad(ServerId server, String sample) {
    ServerLoad known = environment.load().find(server);
    if (known == null || sample.isEmpty()) {
      return null;
    }
    try {
      Sample told = SampleJson.decode(sample.getBytes(StandardCharsets.UTF_8));
      if (!told.server().equals(server)) {
        return null;
      }
      return new ServerLoad(
          server,
          known.liveness(),
          known.isDraining(),
          known.services(),
          told,
          PressureFormula.DEFAULT.of(told),
          known.reserved(),
          clock.instant());
    } catch (SampleFormatException e) {
      LOG.warn("The load that {} sent is unreadable: {}", server, e.getMessage());
      return null;
    }
  }
}
