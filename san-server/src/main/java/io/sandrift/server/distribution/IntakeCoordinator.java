package io.sandrift.server.distribution;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.service.IntakeClaim;
import io.sandrift.load.service.NodeIntake;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.server.distribution.policy.IntakeChange;
import io.sandrift.server.distribution.policy.IntakeList;
import io.sandrift.server.distribution.policy.IntakePolicy;
import io.sandrift.server.distribution.policy.IntakeState;
import io.sandrift.server.net.peer.PeerRpc;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.curator.framework.CuratorFramework;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the protocol by which servers agree on each service's intake, the one server that takes all
 * new clients under the {@code intake} policy. It keeps this server's list of intakes, makes the
 * changes that the rules propose, and exchanges the intake messages. Confined to the {@code
 * distribution} thread, except for blocking ZooKeeper requests.
 *
 * <pre>
 *   rules: change ──▶ silent intake? asked for a sign of life ──▶ answers: it stays
 *                 ──▶ next one on this node? entered in the node's own list, which may name another
 *                 ──compare-and-set──▶ lost: the winner's message or the znode names the intake
 *                          └─────────▶ won: intake message to all servers ──▶ each updates its list
 *                                      the new intake, on receiving it ──▶ confirms, to all servers
 *   list unconfirmed ──▶ asks the intake, which may have confirmed while this server was down
 * </pre>
 *
 * <p>The servers' load samples serve as status messages, with identity and load. They travel
 * through ZooKeeper and may be late although the intake is healthy. So an intake that answers a
 * probe is never replaced. An intake that doesn't answer, but is registered and running, may only
 * be busy: it gets a second silence period.
 */
final class IntakeCoordinator implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(IntakeCoordinator.class);

  private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);
  private static final Duration NOTIFICATION_TIMEOUT = Duration.ofSeconds(1);

  /** A busy intake may answer slowly. An intake whose process has ended is detected at once. */
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

  private final DistributionEnvironment environment;
  private final SessionAllocator allocator;
  private final PeerRpc rpc;
  private final Worker thread;
  private final Worker zookeeperWorker;
  private final RoleChangeLog history;
  private final Clock clock;
  private final ListeningClock listeningClock;
  private final OnDemandTask checks;
  private final IntakeTable table;
  private final IntakeList list = new IntakeList();
  private final Set<String> known = new TreeSet<>();

  /** When each service's intake last showed a sign of life other than a sample. */
  private final Map<String, Instant> lastSignOfLife = new HashMap<>();

  /** Since when a silent intake has also failed to answer probes, by service. */
  private final Map<String, Instant> unanswered = new HashMap<>();

  /** The list as it was announced, for other threads. */
  private volatile List<NodeIntake> announced = List.of();

  /** Services whose change is being carried out. */
  private final Set<String> changing = new HashSet<>();

  /** Services whose intake is being asked to confirm. */
  private final Set<String> asking = new HashSet<>();

  private volatile boolean isStarted;

  /**
   * @param zookeeperWorker runs blocking ZooKeeper requests
   */
  IntakeCoordinator(
      DistributionEnvironment environment,
      SessionAllocator allocator,
      CuratorFramework zookeeper,
      PeerRpc rpc,
      Worker thread,
      Worker zookeeperWorker,
      RoleChangeLog history,
      Clock clock) {
    this.environment = environment;
    this.allocator = allocator;
    this.rpc = rpc;
    this.thread = thread;
    this.zookeeperWorker = zookeeperWorker;
    this.history = history;
    this.clock = clock;
    this.listeningClock = new ListeningClock(zookeeper, clock);
    this.checks = thread.whileNeeded(CHECK_INTERVAL, this::checkIntakes);
    this.table =
        new IntakeTable(zookeeper, state -> this.thread.execute(() -> onAnnouncement(state)));
    rpc.serve(
        DistributionMessages.INTAKE,
        (from, announcement) -> {
          onAnnouncement(IntakeTable.state(announcement));
          boolean isOwn = environment.self().value().equals(announcement.intake());
          return CompletableFuture.completedFuture(
              new DistributionMessages.Done(
                  isOwn && isConfirmed(announcement.service(), announcement.epoch()), ""));
        });
    rpc.serve(
        DistributionMessages.INTAKE_CONFIRMED,
        (from, announcement) -> {
          onAnnouncement(IntakeTable.state(announcement));
          boolean isRight = list.confirm(announcement.service(), from, announcement.epoch());
          return CompletableFuture.completedFuture(new DistributionMessages.Done(isRight, ""));
        });
  }

  void start() {
    listeningClock.start();
    table.start();
    isStarted = true;
    checks.wake();
  }

  @Override
  public void close() {
    table.close();
    listeningClock.close();
  }

  /**
   * Handles a change of a service's policy. If the policy uses an intake, this server takes part
   * from now on. All servers start their takeover timers at this same moment.
   */
  void policyChanged(String service) {
    lastSignOfLife.put(service, clock.instant());
    review(service);
  }

  /** Returns the intake of each type of service. May be called on any thread. */
  List<NodeIntake> announced() {
    return announced;
  }

  /**
   * Hands over this server's intake roles, because it takes no more new clients.
   *
   * @return completes when all servers were told, or there is no successor; never fails
   */
  CompletableFuture<Void> leave() {
    return CompletableFuture.allOf(
        services().stream()
            .filter(
                service ->
                    list.find(service)
                        .filter(entry -> environment.self().equals(entry.state().intake()))
                        .isPresent())
            .map(this::review)
            .toArray(CompletableFuture[]::new));
  }

  /** Returns this server's entries for the services whose policy uses an intake. */
  List<IntakeInfo> list() {
    List<IntakeInfo> all = new ArrayList<>();
    for (String service : known) {
      if (allocator.intake(service) == null) {
        continue;
      }
      list.find(service)
          .ifPresent(
              entry -> {
                ServerId intake = entry.state().intake();
                all.add(
                    new IntakeInfo(
                        service,
                        intake == null ? null : intake.value(),
                        entry.state().epoch(),
                        entry.state().since().toEpochMilli(),
                        entry.isConfirmed()));
              });
    }
    return all;
  }

  /** Reviews all intakes. Returns whether any service's policy uses an intake. */
  private boolean checkIntakes() {
    listeningClock.check();
    services().forEach(this::review);
    for (String service : known) {
      list.find(service).filter(entry -> !entry.isConfirmed()).ifPresent(this::askToConfirm);
    }
    return services().stream().anyMatch(service -> allocator.intake(service) != null);
  }

  private void checkSoon() {
    if (isStarted) {
      checks.wake();
    }
  }

  private Set<String> services() {
    Set<String> services = new TreeSet<>(allocator.services());
    services.addAll(known);
    return services;
  }

  /** Requests the intake's confirmation if this server missed it. */
  private void askToConfirm(IntakeList.Entry entry) {
    IntakeState state = entry.state();
    ServerId intake = state.intake();
    if (intake == null || !asking.add(state.service())) {
      return;
    }
    rpc.ask(
            intake,
            DistributionMessages.INTAKE,
            IntakeTable.announcement(state),
            NOTIFICATION_TIMEOUT)
        .whenComplete(
            (answer, failure) ->
                thread.execute(
                    () -> {
                      asking.remove(state.service());
                      if (failure == null && answer.ok()) {
                        list.confirm(state.service(), intake, state.epoch());
                      }
                    }))
        .exceptionally(FaultHandler::endOfChain);
  }

  private boolean isConfirmed(String service, long epoch) {
    return list.find(service)
        .filter(entry -> entry.state().epoch() == epoch && entry.isConfirmed())
        .isPresent();
  }

  /**
   * Changes the intake of a service if a change is due; does nothing under another policy.
   *
   * @return completes when any change has finished; never fails
   */
  CompletableFuture<Void> review(String service) {
    IntakePolicy policy = allocator.intake(service);
    if (policy != null) {
      checkSoon();
    }
    if (policy == null || changing.contains(service)) {
      return DONE;
    }
    policy.assume(
        list.find(service).map(IntakeList.Entry::state).orElse(IntakeState.initial(service)));
    return proposedChange(policy, service)
        .map(
            change ->
                needsNoProbe(change)
                    ? begin(change, CompletableFuture.completedFuture(true))
                    : begin(change, isSilent(change, policy)))
        .orElse(DONE);
  }

  private Optional<IntakeChange> proposedChange(IntakePolicy policy, String service) {
    Instant since = listeningClock.since();
    Instant sign = lastSignOfLife.getOrDefault(service, since);
    Optional<IntakeChange> change =
        policy.review(
            environment.self(),
            environment.load(),
            environment,
            sign.isAfter(since) ? sign : since,
            clock.instant());
    if (change.isEmpty()) {
      unanswered.remove(service);
    }
    return change;
  }

  /**
   * @param isDue completes with whether the change should still be made
   */
  private CompletableFuture<Void> begin(IntakeChange change, CompletableFuture<Boolean> isDue) {
    String service = change.after().service();
    changing.add(service);
    return isDue
        .thenComposeAsync(
            due -> due ? enteredInNode(change).thenComposeAsync(this::carryOut, thread) : DONE,
            thread)
        .whenCompleteAsync((done, failure) -> changing.remove(service), thread)
        .exceptionally(
            failure -> {
              LOG.warn("Could not change the intake of {}: {}", service, failure.toString());
              return null;
            });
  }

  /**
   * Whether the probe can be skipped: the intake hands over by itself, has gone, or doesn't exist.
   */
  private boolean needsNoProbe(IntakeChange change) {
    ServerId intake = change.before().intake();
    return change.kind() != IntakeChange.Kind.TAKE_OVER
        || intake == null
        || !environment.members().contains(intake);
  }

  /** Asks an intake whose messages are missing for a sign of life. */
  private CompletableFuture<Boolean> isSilent(IntakeChange change, IntakePolicy policy) {
    String service = change.after().service();
    ServerId intake = Objects.requireNonNull(change.before().intake());
    return rpc.ask(
            intake,
            DistributionMessages.INTAKE,
            IntakeTable.announcement(change.before()),
            PROBE_TIMEOUT)
        .handle((answer, failure) -> failure == null)
        .thenComposeAsync(
            hasAnswered -> {
              Instant now = clock.instant();
              if (hasAnswered) {
                lastSignOfLife.put(service, now);
              }
              if (proposedChange(policy, service).isEmpty()) {
                return CompletableFuture.completedFuture(false);
              }
              Instant first = unanswered.computeIfAbsent(service, any -> now);
              return now.isBefore(first.plus(policy.rules().silence()))
                  ? environment.hasEnded(intake)
                  : CompletableFuture.completedFuture(true);
            },
            thread);
  }

  /**
   * If the successor is on this node and the node keeps a list, enters the successor there. Returns
   * the change with the successor that the list names.
   */
  private CompletableFuture<IntakeChange> enteredInNode(IntakeChange change) {
    IntakeState after = change.after();
    ServerId next = after.intake();
    if (next == null || !environment.instances(environment.self()).contains(next)) {
      return CompletableFuture.completedFuture(change);
    }
    IntakeClaim claim =
        new IntakeClaim(
            after.service(),
            after.epoch(),
            change.before().intake(),
            change.kind() == IntakeChange.Kind.HAND_OVER ? next : null);
    return environment
        .enterInNode(claim)
        .thenApply(
            entered ->
                entered
                    .filter(named -> named.epoch() == after.epoch())
                    .map(NodeIntake::intake)
                    .filter(named -> !named.equals(next))
                    .map(change::with)
                    .orElse(change));
  }

  private CompletableFuture<Void> carryOut(IntakeChange change) {
    return CompletableFuture.supplyAsync(
            () -> {
              try {
                return table.change(change);
              } catch (Exception e) {
                throw new CompletionException(e);
              }
            },
            zookeeperWorker)
        .thenComposeAsync(holds -> holds ? carriedOut(change) : DONE, thread);
  }

  private CompletableFuture<Void> carriedOut(IntakeChange change) {
    IntakeState after = change.after();
    ServerId before = change.before().intake();
    ServerId intake = after.intake();
    LOG.info(
        "{} of {}, epoch {}: {}", change.kind(), after.service(), after.epoch(), change.reason());
    history.add(
        new Assignment(
            clock.millis(),
            Assignment.Kind.INTAKE,
            "",
            "",
            "",
            after.service(),
            before == null ? "" : before.value(),
            intake == null ? "" : intake.value(),
            "intake",
            environment.self().value(),
            change.reason(),
            change.numbers(),
            ""));
    onAnnouncement(after);
    return rpc.askAll(
            environment.members(),
            DistributionMessages.INTAKE,
            IntakeTable.announcement(after),
            NOTIFICATION_TIMEOUT)
        .thenAccept(answers -> LOG.debug("{} servers know of {}", answers.size(), after));
  }

  /** Handles an intake message, or the znode's state for servers that missed the message. */
  private void onAnnouncement(IntakeState told) {
    // The time comes from the clock of the server that made the change, which may be
    // ahead.
    Instant now = clock.instant();
    IntakeState state = told.since().isAfter(now) ? told.at(now) : told;
    if (!list.announce(state)) {
      return;
    }
    known.add(state.service());
    checkSoon();
    lastSignOfLife.put(state.service(), now);
    announced =
        known.stream()
            .flatMap(service -> list.find(service).stream())
            .map(IntakeList.Entry::state)
            .map(each -> new NodeIntake(each.service(), each.intake(), each.epoch()))
            .toList();
    if (environment.self().equals(state.intake())) {
      list.confirm(state.service(), environment.self(), state.epoch());
      rpc.askAll(
          environment.members(),
          DistributionMessages.INTAKE_CONFIRMED,
          IntakeTable.announcement(state),
          NOTIFICATION_TIMEOUT);
    }
    IntakePolicy policy = allocator.intake(state.service());
    if (policy != null) {
      policy.assume(state);
    }
  }
}
