package io.sandrift.server.distribution;

import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.service.NodeIntake;
import io.sandrift.load.task.Worker;
import io.sandrift.load.view.Availability;
import io.sandrift.load.view.Expected;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.distribution.policy.BalancingPolicy;
import io.sandrift.server.distribution.policy.SessionMove;
import io.sandrift.server.iscsi.ClientDistribution;
import io.sandrift.server.iscsi.LoginRoute;
import io.sandrift.server.iscsi.PresentedTargets;
import io.sandrift.server.iscsi.Target;
import io.sandrift.server.iscsi.access.AttachmentName;
import io.sandrift.server.iscsi.login.LoginQuery;
import io.sandrift.server.iscsi.portal.PortalGroup;
import io.sandrift.server.iscsi.portal.Portals;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.iscsi.session.SessionIdentity;
import io.sandrift.server.net.Trace;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.volume.catalog.VolumeName;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Client distribution of one server.
 *
 * <pre>
 *   login ──▶ expected here (reserved)? ──▶ here
 *         ──▶ on its way elsewhere (moving)? ──▶ there
 *         ──▶ the policy, or the master, selects ──▶ reserve there ──▶ redirect or relay
 *                        ▲                              │ refused
 *                        └──────────────────────────────┘ at most twice, then here
 * </pre>
 *
 * <p>A login that was sent here by such a decision finds its reservation, and is served: nobody is
 * sent on twice. All state but that of the boards is confined to the thread {@code distribution};
 * the public methods are safe for all threads.
 */
public final class Distribution
    implements ClientDistribution, Availability, ClientTransfer, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Distribution.class);

  private static final Duration NEWS_LIMIT = Duration.ofSeconds(1);

  /** How long a stop waits for the next intakes. */
  private static final Duration LEAVE_LIMIT = Duration.ofSeconds(5);

  /** A session has ended when none of its I/O is under way, which a hanging disk may keep up. */
  private static final Duration ENDING_LIMIT = Duration.ofSeconds(4);

  /** An initiator may log in again before the end of its previous session is reported. */
  private static final Duration LEAVING_LIMIT = Duration.ofMillis(600);

  /** The portal that a client has connected to, as it knows it. */
  private record Reached(TargetAddress portal, boolean isGroup) {}

  private final DistributionEnvironment environment;
  private final PresentedTargets targets;
  private final DistributionLimits limits;
  private final Clock clock;
  private final Worker thread = new Worker("distribution");

  private final Worker waiting = new Worker("distribution-zk");
  private final PeerRpc rpc;
  private final PolicyTable policies;
  private final DrainFlags drains;
  private final Maintenance maintenance;
  private final MasterElection election;
  private final Intakes intakes;
  private final Allocator allocator;
  private final AssignmentLog log;
  private final DesignationLog designations;
  private final RelayedClients carried;
  private final ServedSessions served;
  private final SessionLocator locator;
  private final ClientLinks links;
  private final HostPaths paths;
  private final SlaveRole slave;
  private final Handover handover;
  private final SessionMover moves;
  private final Balancer balancer;
  private final Drainer draining;
  private volatile Runnable wakeDrainer = () -> {};
  private volatile Set<ServerId> aside = Set.of();
  private final SessionDirectory directory;
  private final SessionLists lists;
  private volatile boolean isLeaving;
  private volatile Consumer<String> onLocalHost = target -> {};

  /**
   * @param zookeeper started by the caller, and closed by it after this
   * @param targets what this server presents
   */
  public Distribution(
      DistributionEnvironment environment,
      PresentedTargets targets,
      CuratorFramework zookeeper,
      PeerCalls peers,
      DistributionLimits limits,
      Clock clock) {
    this.environment = environment;
    this.targets = targets;
    this.limits = limits;
    this.clock = clock;
    this.rpc = new PeerRpc(peers, thread);
    this.carried = new RelayedClients(environment, rpc, clock);
    this.log = new AssignmentLog(limits.logEntries());
    this.designations = new DesignationLog(zookeeper, waiting);
    this.policies = new PolicyTable(zookeeper, this::policyChanged);
    this.drains = new DrainFlags(zookeeper);
    this.maintenance = new Maintenance(drains, clock);
    this.election = new MasterElection(zookeeper, environment.self(), waiting, this::elected);
    this.allocator = new Allocator(environment, policies::of, clock);
    this.intakes =
        new Intakes(environment, allocator, zookeeper, rpc, thread, waiting, designations, clock);
    this.served = new ServedSessions(environment.self(), targets);
    this.locator = new SessionLocator(rpc, thread, clock);
    this.links = new ClientLinks(environment, thread, limits, clock);
    this.paths = new HostPaths(environment, clock);
    ServerSelector selection =
        new ServerSelector(environment, allocator, rpc, thread, limits, clock);
    this.slave =
        new SlaveRole(environment, election, intakes::review, selection, rpc, thread, limits, log);
    MasterRole master = new MasterRole(environment, election, allocator, selection, thread, clock);
    this.handover = new Handover(environment, rpc, thread, limits, log, clock);
    this.moves = new SessionMover(environment, served, allocator, handover, rpc);
    this.balancer = new Balancer(allocator, election, environment, thread, moves::order);
    this.draining =
        new Drainer(
            drains,
            served,
            new Drainer.Means(environment.self(), allocator, handover, moves, paths),
            links,
            rpc,
            waiting,
            clock);
    this.directory = new SessionDirectory(environment, rpc);
    this.lists = new SessionLists(environment::members, rpc);
    rpc.serve(DistributionMessages.RESERVE, (from, asked) -> now(() -> reserve(asked)));
    rpc.serve(DistributionMessages.MOVING, (from, news) -> now(() -> moving(news)));
    rpc.serve(DistributionMessages.ARRIVED, (from, news) -> now(() -> arrived(news)));
    rpc.serve(DistributionMessages.LEFT, (from, which) -> left(which.session()));
    rpc.serve(
        DistributionMessages.CLAIM,
        (from, login) -> now(() -> new DistributionMessages.Done(locator.claim(login), "")));
    rpc.serve(DistributionMessages.MOVE, (from, order) -> moves.carryOut(order));
    rpc.serve(
        DistributionMessages.LOG_IN_AGAIN,
        (from, which) -> now(() -> moves.logInAgain(which.session())));
    rpc.serve(DistributionMessages.END, (from, which) -> end(which));
    lists.serve(id -> now(() -> own(id)));
    rpc.serve(
        DistributionMessages.ASSIGNMENTS,
        (from, which) ->
            now(
                () ->
                    new DistributionMessages.Assignments(
                        log.newest(which.session(), which.most()))));
    rpc.serve(DistributionMessages.SELECT, (from, asked) -> master.select(asked));
  }

  /** Takes part from now on. ZooKeeper need not answer yet. */
  public void start() throws Exception {
    policies.start();
    drains.onChange(waiting.whileNeeded(Duration.ofSeconds(1), maintenance::endOverdue)::wake);
    wakeDrainer =
        thread.whileNeeded(
                Duration.ofSeconds(1), () -> draining.goOn(aside.contains(environment.self())))
            ::wake;
    drains.start(wakeDrainer);
    wakeDrainer.run();
    designations.start();
    intakes.start();
    election.start();
    balancer.start();
  }

  /**
   * Prepares for a stop: accepts no new sessions, and hands over this server's intake roles. Waits
   * for that with a timeout; sessions are served meanwhile.
   */
  public void leave() {
    isLeaving = true;
    try {
      thread
          .submit(intakes::leave)
          .thenCompose(left -> left)
          .get(LEAVE_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.info("the others will take over by themselves what this server is the intake of: {}", e);
    }
  }

  @Override
  public void close() {
    thread.close();
    election.close();
    intakes.close();
    designations.close();
    drains.close();
    policies.close();
    waiting.close();
  }

  // ---- Logins.

  @Override
  public CompletableFuture<LoginRoute> route(
      LoginQuery query, Target target, TargetAddress reached, InetAddress client) {
    return route(query, target, new Reached(reached, false), client);
  }

  @Override
  public CompletableFuture<LoginRoute> redirect(
      LoginQuery query, Target target, TargetAddress reached, InetAddress client) {
    return route(query, target, new Reached(reached, true), client)
        .thenApply(
            route ->
                route instanceof LoginRoute.Here
                    ? redirect(environment.self(), reached, route.trace())
                    : route);
  }

  private LoginRoute redirect(ServerId to, TargetAddress group, Trace trace) {
    return Portals.fromGroup(environment.portals(entranceTo(to, group)), group)
        .<LoginRoute>map(address -> new LoginRoute.Redirect(address, trace))
        .orElseGet(() -> new LoginRoute.Unavailable(to + " has just gone"));
  }

  /** The server itself; or, if the host can't reach it, one that can relay to it. */
  private ServerId entranceTo(ServerId server, TargetAddress reached) {
    if (!environment.isOutOfReach(server, reached)) {
      return server;
    }
    return environment.members().stream()
        .filter(each -> environment.isAlive(each) && !environment.isOutOfReach(each, reached))
        .min(Comparator.comparing(this::takesNoSessions))
        .orElse(server);
  }

  private CompletableFuture<LoginRoute> route(
      LoginQuery query, Target target, Reached reached, InetAddress client) {
    DistributionMessages.Who who =
        new DistributionMessages.Who(
                SessionIdentity.idOf(
                    query.initiatorName().value(),
                    query.isid(),
                    target.port(PortalGroup.of(environment.self()))),
                query.initiatorName().value(),
                query.isid().toString(),
                target.name(),
                Trace.begin().toString())
            .at(client);
    CompletableFuture<LoginRoute> route = new CompletableFuture<>();
    LoginRoute here = new LoginRoute.Here(who.session(), who.tracing());
    boolean isTaken =
        thread.offer(
            () -> {
              try {
                locator
                    .recognise(who)
                    .thenComposeAsync(
                        known -> route(locator.traced(known), target, reached), thread)
                    .whenComplete(
                        (found, failure) -> {
                          if (failure != null) {
                            LOG.error("no decision for {}", who, failure);
                          }
                          route.complete(failure == null ? found : here);
                        });
              } catch (RuntimeException e) {
                LOG.error("no decision for {}", who, e);
                route.complete(here);
              }
            });
    if (!isTaken) {
      route.complete(new LoginRoute.Unavailable("the server stops"));
    }
    return route;
  }

  @Override
  public List<TargetAddress> paths(Target target, TargetAddress reached) {
    List<TargetAddress> paths = new ArrayList<>();
    for (ServerId server : environment.members()) {
      ServerLoad load = environment.load().find(server);
      if (environment.isAlive(server)
          && !environment.isOutOfReach(server, reached)
          && (load == null || load.admits(target.service()))) {
        for (TargetAddress portal : environment.portals(server)) {
          paths.add(new TargetAddress(portal.host(), portal.port(), PortalGroup.of(server)));
        }
      }
    }
    return paths;
  }

  @Override
  public CompletableFuture<Void> carries(
      TargetAddress to, InetSocketAddress connection, InetAddress client) {
    return carried.tell(to, connection, client);
  }

  @Override
  public InetAddress client(InetSocketAddress connection) {
    return carried.of(connection);
  }

  @Override
  public CompletableFuture<Boolean> isAnotherUsers(SessionIdentity identity) {
    return environment
        .serverOfLogin(identity)
        .orTimeout(NEWS_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .handle((server, unknown) -> unknown == null ? othersAmong(server.stream()) : others())
        .thenCompose(servers -> isAnotherUsersAt(servers, identity));
  }

  private CompletableFuture<Boolean> isAnotherUsersAt(
      List<ServerId> servers, SessionIdentity identity) {
    DistributionMessages.Which which = new DistributionMessages.Which(identity.id(), 1);
    return rpc.askAll(servers, DistributionMessages.SESSIONS, which, NEWS_LIMIT)
        .thenApply(
            answers -> {
              for (ServerId server : others()) {
                if (servers.contains(server) && !answers.containsKey(server)) {
                  throw new PeerException(
                      PeerException.Reason.NO_ANSWER, server + " doesn't answer");
                }
              }
              return answers.values().stream()
                  .flatMap(each -> each.sessions().stream())
                  .anyMatch(
                      session ->
                          session.user() != null
                              && !session.user().equals(identity.user())
                              && session.isid().equals(identity.isid().toString()));
            });
  }

  private CompletableFuture<LoginRoute> route(
      DistributionMessages.Who who, Target target, Reached reached) {
    String id = who.session();
    ServerId self = environment.self();
    if (reached.isGroup()) {
      paths.asks(who);
    }
    ServerId to = locator.isExpected(id) ? self : locator.destination(id);
    // A host at this server's own portal has reached it, whatever was feared.
    boolean mayStay = target.multipath() && !takesNoSessions(self);
    if (reached.isGroup() || !(mayStay || self.equals(to))) {
      ServerId planned = mayStay ? self : to;
      if (planned != null && paths.avoidedBy(who, target.service()).contains(planned)) {
        return decide(who, target, reached);
      }
    }
    if (self.equals(to)) {
      return CompletableFuture.completedFuture(new LoginRoute.Here(id, who.tracing()));
    }
    if (mayStay) {
      return CompletableFuture.completedFuture(
          here(who, assignment(who, target, self, "multipath", "the host has chosen this path")));
    }
    if (to != null && environment.isAlive(to)) {
      return (reached.isGroup() ? answers(to, id) : CompletableFuture.completedFuture(true))
          .thenComposeAsync(
              isThere ->
                  isThere
                      ? CompletableFuture.completedFuture(link(who, target, to, reached))
                      : decide(who, target, reached),
              thread);
    }
    return decide(who, target, reached);
  }

  /** A move's destination may have been lost since, and count as alive still. */
  private CompletableFuture<Boolean> answers(ServerId server, String session) {
    return rpc.ask(
            server,
            DistributionMessages.SESSIONS,
            new DistributionMessages.Which(session, 1),
            limits.reservation())
        .handle((answer, failure) -> failure == null);
  }

  private CompletableFuture<LoginRoute> decide(
      DistributionMessages.Who who, Target target, Reached reached) {
    locator.giveUp(who.session());
    return slave
        .decide(who, target, paths.avoidedBy(who, target.service()))
        .thenApplyAsync(decision -> route(who, target, reached, decision), thread);
  }

  private LoginRoute route(
      DistributionMessages.Who who,
      Target target,
      Reached reached,
      Optional<LoginDecision> decision) {
    ServerId self = environment.self();
    if (decision.isEmpty()) {
      ServerLoad own = environment.load().find(self);
      if (own != null && !own.admits(target.service()) && isAnotherAlive()) {
        return new LoginRoute.Unavailable(
            self + " takes no new sessions of " + target.service() + ", and no other server can");
      }
      return here(
          who,
          assignment(
              who, target, self, "local", "no server was selected; " + self + " was reached"));
    }
    LoginDecision made = decision.get();
    if (reached.isGroup() && made.server().equals(self)) {
      paths.redirected(who, self);
    }
    return made.server().equals(self)
        ? here(who, made.assignment())
        : link(who, target, made.server(), reached);
  }

  private LoginRoute here(DistributionMessages.Who who, Assignment why) {
    // The session's own reservation keeps the decision until the session begins.
    locator.expect(
        new DistributionMessages.Reservation(who, 0, 0, 0, why),
        clock.instant().plus(limits.arrival()));
    return new LoginRoute.Here(who.session(), who.tracing());
  }

  private boolean isAnotherAlive() {
    return environment.load().alive().size() > 1;
  }

  private LoginRoute link(
      DistributionMessages.Who who, Target target, ServerId to, Reached reached) {
    if (reached.isGroup()) {
      paths.redirected(who, to);
      return redirect(to, reached.portal(), who.tracing());
    }
    boolean mustRelay = environment.isOutOfReach(to, reached.portal());
    return Portals.nearest(environment.portals(to), reached.portal())
        .map(
            address ->
                mustRelay
                    ? links.relayUnreachable(who, address)
                    : links.link(
                        who,
                        policies.of(target.service()).link(),
                        to,
                        address,
                        takesNoSessions(environment.self())))
        .orElseGet(() -> new LoginRoute.Unavailable(to + " has just gone"));
  }

  private Assignment assignment(
      DistributionMessages.Who who, Target target, ServerId to, String policy, String reason) {
    return new Assignment(
        clock.millis(),
        Assignment.Kind.ALLOCATION,
        who.session(),
        who.initiator(),
        target.alias(),
        target.service(),
        environment.self().value(),
        to.value(),
        policy,
        environment.self().value(),
        reason,
        Map.of(),
        who.trace());
  }

  private void policyChanged(String service) {
    thread.execute(() -> intakes.policyChanged(service));
  }

  private void elected(Optional<MasterElection.Master> before, MasterElection.Master now) {
    designations.add(
        new Assignment(
            clock.millis(),
            Assignment.Kind.MASTER,
            "",
            "",
            "",
            "",
            before.map(master -> master.server().value()).orElse(""),
            now.server().value(),
            "election",
            now.server().value(),
            now.server()
                + " won the election"
                + before.map(master -> " after " + master.server()).orElse(""),
            Map.of("epoch", (double) now.epoch()),
            ""));
  }

  // ---- What others ask and tell.

  private DistributionMessages.Done reserve(DistributionMessages.Reservation asked) {
    if (asked.masterEpoch() != 0 && !election.accept(asked.masterEpoch())) {
      return new DistributionMessages.Done(
          false, "the master of epoch " + asked.masterEpoch() + " is the master no longer");
    }
    if (isDraining(environment.self())) {
      return new DistributionMessages.Done(
          false, environment.self() + (isLeaving ? " is being stopped" : " is being drained"));
    }
    Target target = targets.find(asked.who().target());
    String refusal =
        target == null
            ? asked.who().target() + " is not presented here yet"
            : targets.refusal(target);
    if (refusal != null) {
      return new DistributionMessages.Done(false, refusal);
    }
    if (target != null && paths.isBadHere(asked.who(), target.service())) {
      return new DistributionMessages.Done(
          false, environment.self() + " has a faulty link; see 'sandrift cluster alerts'");
    }
    Instant expires = clock.instant().plusMillis(asked.validMillis());
    locator.expect(asked, expires);
    environment.expect(
        new Expected(asked.who().session(), environment.self(), asked.pressure(), expires));
    asked
        .who()
        .tracing()
        .on(LOG.atInfo())
        .log("session {} is expected here: {}", asked.who().session(), asked.decision().reason());
    return DistributionMessages.Done.OK;
  }

  private DistributionMessages.Done moving(DistributionMessages.Moving news) {
    locator.moving(news);
    return DistributionMessages.Done.OK;
  }

  private CompletableFuture<DistributionMessages.Done> left(String session) {
    ServedSessions.Served found = served.find(session);
    if (found == null) {
      return CompletableFuture.completedFuture(DistributionMessages.Done.OK);
    }
    return found
        .session()
        .whenEnded()
        .thenApply(ended -> DistributionMessages.Done.OK)
        .completeOnTimeout(
            new DistributionMessages.Done(false, ""),
            LEAVING_LIMIT.toMillis(),
            TimeUnit.MILLISECONDS);
  }

  private CompletableFuture<DistributionMessages.Done> end(DistributionMessages.End which) {
    ServedSessions.Served found = served.find(which.session());
    return found == null
        ? CompletableFuture.completedFuture(DistributionMessages.Done.OK)
        : found
            .session()
            .dropWithNotice(which.reason())
            .thenApply(ended -> DistributionMessages.Done.OK);
  }

  private DistributionMessages.Done arrived(DistributionMessages.Arrived news) {
    String session = news.who().session();
    ServerId server = new ServerId(news.server());
    DistributionMessages.Moving move = locator.arrived(news.who(), server);
    if (move != null) {
      remember(move, server);
    }
    links.arrived(session);
    paths.arrived(session);
    log.began(session);
    handover.arrived(session, server);
    return DistributionMessages.Done.OK;
  }

  /**
   * The next master must also leave the session in place, regardless of what requested the move.
   */
  private void remember(DistributionMessages.Moving move, ServerId arrivedAt) {
    Target target = targets.find(move.who().target());
    ServerId from = new ServerId(move.from());
    if (target != null && move.to().equals(arrivedAt.value()) && !from.equals(arrivedAt)) {
      allocator.moved(
          target.service(),
          new SessionMove(move.who().session(), from, arrivedAt, "", Map.of()),
          true);
    }
  }

  private List<SessionInfo> own(String id) {
    return served.list(id, handover::destination);
  }

  // ---- Sessions.

  @Override
  public void began(Session session) {
    thread.execute(
        () -> {
          SessionIdentity identity = session.identity();
          Target target = targets.find(String.valueOf(identity.targetName()));
          if (target == null || session.whenEnded().isDone()) {
            return;
          }
          @Nullable Assignment why = locator.take(identity.id());
          served.add(new ServedSessions.Served(session, target, why));
          lists.changed();
          if (isOwnHost(session, target)) {
            onLocalHost.accept(target.name());
          }
          DistributionMessages.Arrived news =
              new DistributionMessages.Arrived(
                  new DistributionMessages.Who(
                      identity.id(),
                      identity.initiatorName(),
                      identity.isid().toString(),
                      target.name(),
                      why == null ? "" : why.trace()),
                  environment.self().value());
          List<ServerId> waiting = awaitingArrival(identity.id(), why);
          arrived(news);
          rpc.askAll(waiting, DistributionMessages.ARRIVED, news, NEWS_LIMIT);
        });
  }

  /**
   * Tells a listener the target whenever a host on this machine has got this server. It must not
   * block.
   */
  public void onLocalHost(Consumer<String> listener) {
    onLocalHost = listener;
  }

  /** Sandrift's own client only fills or reads a volume, for hosts that may be anywhere. */
  private boolean isOwnHost(Session session, Target target) {
    DistributionMessages.Who who = Handover.who(session, Trace.NONE);
    return Optional.ofNullable(who.address())
            .flatMap(environment::serverAt)
            .equals(Optional.of(environment.self()))
        && (!who.initiator().startsWith(VolumeName.TARGET_PREFIX)
            || AttachmentName.idOf(who.initiator()).isPresent())
        && allocator.policy(target.service()) instanceof BalancingPolicy;
  }

  /**
   * The other servers that wait to hear of a session's start. All have heard of a move; of any
   * other login only the server that the client contacted knows.
   *
   * @param why null if the reservation has expired, so that this server is unknown
   */
  private List<ServerId> awaitingArrival(String session, @Nullable Assignment why) {
    return why == null || why.kind() == Assignment.Kind.MOVE || locator.wasAnnounced(session)
        ? others()
        : othersAmong(Stream.of(new ServerId(why.from())));
  }

  @Override
  public void ended(Session session) {
    thread.execute(
        () -> {
          if (served.remove(session)) {
            lists.changed();
            locator.left(session.identity().id(), environment.self());
          }
        });
  }

  // ---- Moves.

  @Override
  public CompletableFuture<List<SessionInfo>> sessionsHere() {
    return now(() -> own(""));
  }

  @Override
  public CompletableFuture<List<SessionInfo>> sessions() {
    return survey().thenApply(SessionSurvey::sessions);
  }

  /** The same, plus the servers that don't answer. */
  public CompletableFuture<SessionSurvey> survey() {
    return lists.survey(SessionQuery.ALL);
  }

  /** Searches, pages and counts of them. */
  public SessionLists lists() {
    return lists;
  }

  /**
   * Ends sessions, wherever they are served; their initiators may log in again if they are let in.
   *
   * @param reason for the servers' logs
   * @return those that have ended; one whose server doesn't answer, or is of a version that can't,
   *     is missing
   */
  public CompletableFuture<List<SessionInfo>> end(List<SessionInfo> sessions, String reason) {
    List<CompletableFuture<Boolean>> ending =
        sessions.stream()
            .map(
                session ->
                    rpc.ask(
                            new ServerId(session.server()),
                            DistributionMessages.END,
                            new DistributionMessages.End(session.id(), reason),
                            ENDING_LIMIT)
                        .handle((done, failure) -> failure == null && done.ok()))
            .toList();
    return CompletableFuture.allOf(ending.toArray(CompletableFuture[]::new))
        .thenApply(
            nothing ->
                IntStream.range(0, sessions.size())
                    .filter(i -> ending.get(i).join())
                    .mapToObj(sessions::get)
                    .toList());
  }

  /** A session, from whatever server serves it. */
  public CompletableFuture<Optional<SessionInfo>> session(String id) {
    return directory.survey(id).thenApply(found -> found.sessions().stream().findFirst());
  }

  /**
   * The recent decisions of all servers that answer, the newest first.
   *
   * @param session the session's id; empty for all, including elections of intakes and masters
   */
  public CompletableFuture<List<Assignment>> assignments(String session, int most) {
    List<Assignment> ofServers = session.isEmpty() ? designations(most) : List.of();
    return directory.assignments(new DistributionMessages.Which(session, most), ofServers);
  }

  /** The recent elections of intakes and masters, the newest first. */
  public List<Assignment> designations(int most) {
    return designations.newest(most);
  }

  @Override
  public CompletableFuture<Void> transfer(String session, ServerId to, String reason) {
    return transfer(session, to, reason, Trace.begin());
  }

  /**
   * As {@link #transfer(String, ServerId, String)}.
   *
   * @param trace what the log lines about it are to have in common
   */
  public CompletableFuture<Void> transfer(String session, ServerId to, String reason, Trace trace) {
    DistributionMessages.Order order =
        new DistributionMessages.Order(
            session, to.value(), "request", reason, Map.of(), trace.toString());
    return session(session)
        .thenComposeAsync(
            found ->
                found
                    .map(info -> moves.order(order, new ServerId(info.server())))
                    .orElseGet(
                        () ->
                            CompletableFuture.failedFuture(
                                new TransferException(
                                    TransferException.Reason.NO_SUCH_SESSION,
                                    "there is no session " + session))),
            thread);
  }

  /** Moves the sessions away that suffer from this server's faulty paths. Any thread. */
  public void pathsAreFaulty() {
    wakeDrainer.run();
  }

  /** Has these slow servers give up their sessions, and take no new ones. Any thread. */
  public void setAside(Set<ServerId> servers) {
    aside = servers;
    wakeDrainer.run();
  }

  @Override
  public boolean takesNoSessions(ServerId server) {
    return isDraining(server) || aside.contains(server);
  }

  // ---- What administrators set and see.

  @Override
  public boolean isDraining(ServerId server) {
    return drains.isDraining(server) || (isLeaving && server.equals(environment.self()));
  }

  @Override
  public Set<String> services(ServerId server) {
    return environment.services(server);
  }

  /** The servers that are being emptied, or are empty and kept so. */
  public Map<ServerId, Drain> draining() {
    return drains.all();
  }

  /**
   * Empties a server and holds new sessions off. Waits for ZooKeeper.
   *
   * @param by who asks for it
   */
  public void drain(ServerId server, String by) {
    drains.set(server, by);
  }

  /** As {@link #drain}, for good: once it has stopped, nobody waits for its replicas. */
  public void remove(ServerId server, String by) {
    drains.setRemoval(server, by);
  }

  public Maintenance maintenance() {
    return maintenance;
  }

  /** Whether a server was removed, and not undrained since. */
  @Override
  public boolean isRemoved(ServerId server) {
    Drain drain = drains.find(server);
    return drain != null && drain.isRemoval();
  }

  /** Lets a server take sessions again. Waits for ZooKeeper. */
  public void undrain(ServerId server) {
    drains.clear(server);
  }

  /** The policies that were set, by service. */
  public SortedMap<String, ServicePolicy> policies() {
    return policies.all();
  }

  /** The policy that holds for a service. */
  public ServicePolicy policy(String service) {
    return policies.of(service);
  }

  /** Sets the policy of a service for all servers, from now on. Waits for ZooKeeper. */
  public void setPolicy(String service, ServicePolicy policy) {
    policies.set(service, policy);
  }

  /** The server that is the master, if there is one, and its epoch. */
  public Optional<Map.Entry<ServerId, Long>> master() {
    return election.current().map(master -> Map.entry(master.server(), master.epoch()));
  }

  /** Warnings about invalid values in a service's stored policy. */
  public List<String> policyNotes(String service) {
    return policies.notes(service);
  }

  /** The intakes as they were announced here; for any thread, without waiting. */
  public List<NodeIntake> announcedIntakes() {
    return intakes.announced();
  }

  /** The intakes as this server's own list has them. */
  public CompletableFuture<List<IntakeInfo>> intakes() {
    return now(intakes::list);
  }

  // ---- Odds and ends.

  private List<ServerId> others() {
    return othersAmong(environment.members().stream());
  }

  private List<ServerId> othersAmong(Stream<ServerId> servers) {
    return servers.filter(server -> !server.equals(environment.self())).toList();
  }

  private <T> CompletableFuture<T> now(Supplier<T> answer) {
    return CompletableFuture.supplyAsync(answer, thread);
  }

  /** The system's load as decisions see it. */
  public SystemLoad load() {
    return environment.load();
  }
}
