package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.SampleJson;
import io.sandrift.server.iscsi.Target;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.PeerRpc;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects a server for each login that reaches this server, and makes a reservation there. If the
 * service's policy leaves the choice to the master, it asks the master, and includes this server's
 * load in the request.
 *
 * <pre>
 *   select ──▶ reserve there ──▶ decided
 *     ▲             │ refused
 *     └─────────────┘ at most twice, then no server is selected
 * </pre>
 *
 * <p>Confined to the {@code distribution} thread.
 */
final class SlaveRole {

  private static final Logger LOG = LoggerFactory.getLogger(SlaveRole.class);

  private final DistributionEnvironment environment;
  private final KnownMaster election;
  private final Consumer<String> reviewIntake;
  private final SessionAllocator allocator;
  private final ServerSelector selection;
  private final PeerRpc rpc;
  private final Executor thread;
  private final DistributionLimits limits;
  private final AssignmentLog log;

  /**
   * @param reviewIntake called with a type of service before a decision about it, because its
   *     intake may have to change first
   */
  SlaveRole(
      DistributionEnvironment environment,
      KnownMaster election,
      Consumer<String> reviewIntake,
      ServerSelector selection,
      PeerRpc rpc,
      Executor thread,
      DistributionLimits limits,
      AssignmentLog log) {
    this.environment = environment;
    this.election = election;
    this.reviewIntake = reviewIntake;
    this.allocator = selection.allocator();
    this.selection = selection;
    this.rpc = rpc;
    this.thread = thread;
    this.limits = limits;
    this.log = log;
  }

  /** Selects the server for a login; empty if no server reserves a place for it. */
  CompletableFuture<Optional<LoginDecision>> decide(
      DistributionMessages.SessionRef who, Target target, Set<ServerId> avoided) {
    return decide(who, target, new HashSet<>(avoided), ServerSelector.MAX_REFUSALS);
  }

  private CompletableFuture<Optional<LoginDecision>> decide(
      DistributionMessages.SessionRef who, Target target, Set<ServerId> refused, int tries) {
    boolean asksMaster = allocator.policy(target.service()).isDecidedByMaster();
    CompletableFuture<Optional<LoginDecision>> decision =
        asksMaster && refused.isEmpty()
            ? askMaster(who, target)
            : CompletableFuture.completedFuture(decideHere(who, target, refused));
    return decision.thenComposeAsync(made -> reserved(who, target, made, refused, tries), thread);
  }

  /** Reserves a place at the selected server, and selects again if that server refuses. */
  private CompletableFuture<Optional<LoginDecision>> reserved(
      DistributionMessages.SessionRef who,
      Target target,
      Optional<LoginDecision> decision,
      Set<ServerId> refused,
      int tries) {
    if (decision.isEmpty()
        || decision.get().isReserved()
        || decision.get().server().equals(environment.self())) {
      decision.ifPresent(made -> log.expect(made.assignment()));
      return CompletableFuture.completedFuture(decision);
    }
    LoginDecision made = decision.get();
    return selection
        .reserve(who, made, 0)
        .thenComposeAsync(
            place -> {
              if (place.ok()) {
                log.expect(made.assignment());
                return CompletableFuture.completedFuture(decision);
              }
              who.tracing()
                  .on(LOG.atInfo())
                  .log("{} does not take {}: {}", made.server(), who.session(), place.detail());
              refused.add(made.server());
              return tries == 1
                  ? CompletableFuture.completedFuture(Optional.<LoginDecision>empty())
                  : decide(who, target, refused, tries - 1);
            },
            thread);
  }

  private Optional<LoginDecision> decideHere(
      DistributionMessages.SessionRef who, Target target, Set<ServerId> refused) {
    reviewIntake.accept(target.service());
    return selection.select(
        allocator.request(who, target.alias(), target.service(), environment.self(), refused),
        who,
        environment.self().value());
  }

  /** Asks the master, and decides by itself when it doesn't answer in time. */
  private CompletableFuture<Optional<LoginDecision>> askMaster(
      DistributionMessages.SessionRef who, Target target) {
    Optional<MasterElection.Master> known = election.current();
    if (known.isEmpty() || !environment.isAlive(known.get().server())) {
      return CompletableFuture.completedFuture(decideHere(who, target, Set.of()));
    }
    ServerId master = known.get().server();
    String sample =
        environment
            .ownSample()
            .map(own -> SampleJson.encode(own.totals(), DistributionEnvironment.MAX_SAMPLE_BYTES))
            .map(bytes -> new String(bytes, StandardCharsets.UTF_8))
            .orElse("");
    DistributionMessages.Select request =
        new DistributionMessages.Select(
            who, target.alias(), target.service(), environment.self().value(), Set.of(), sample);
    return rpc.ask(master, DistributionMessages.SELECT, request, limits.masterAnswer())
        .handleAsync(
            (selected, failure) -> {
              Assignment decision = selected == null ? null : selected.decision();
              if (selected == null || decision == null) {
                LOG.info(
                    "The master, {}, gave no decision ({}); deciding here",
                    master,
                    failure == null ? "no server may take the client" : failure.toString());
                // Avoid a silent master, so that the client doesn't wait for the same server twice.
                boolean isSilent =
                    failure instanceof PeerException lost
                        && lost.reason() == PeerException.Reason.NO_ANSWER
                        && !master.equals(environment.self());
                return decideHere(who, target, isSilent ? Set.of(master) : Set.of());
              }
              if (!election.accept(selected.epoch())) {
                LOG.info(
                    "{} decided as master of the outdated epoch {}; deciding here",
                    master,
                    selected.epoch());
                return decideHere(who, target, Set.of());
              }
              ServerId server = new ServerId(selected.server());
              if (!master.equals(environment.self())) {
                allocator.selectedByMaster(target.service(), server);
              }
              return Optional.of(new LoginDecision(server, decision, selected.isReserved()));
            },
            thread);
  }
}
