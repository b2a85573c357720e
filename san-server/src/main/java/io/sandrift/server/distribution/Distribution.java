package io.sandrift.server.distribution;

import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.service.NodeIntake;
import io.sandrift.load.task.CheckedClock;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.load.view.ServerAvailability;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.iscsi.ClientDistribution;
import io.sandrift.server.iscsi.LoginRoute;
import io.sandrift.server.iscsi.PresentedTargets;
import io.sandrift.server.iscsi.Target;
import io.sandrift.server.iscsi.login.LoginQuery;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.iscsi.session.SessionIdentity;
import io.sandrift.server.net.Trace;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Balances client load across the cluster: selects the server for each iSCSI login, moves
 * established sessions, and drains servers. Each server has one instance, which wires the classes
 * of this package together and is their facade.
 *
 * <p>All state except the cached ZooKeeper tables is confined to the {@code distribution} thread;
 * the public methods are thread-safe.
 */
public final class Distribution
    implements ClientDistribution, ServerAvailability, ClientTransfer, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Distribution.class);

  /** How long a stopping server waits for its intake roles to be handed over. */
  private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(5);

  private final DistributionEnvironment environment;
  private final Clock clock;
  private final Worker thread = new Worker("distribution");

  private final Worker zookeeperWorker = new Worker("distribution-zk");
  private final PolicyTable policies;
  private final DrainFlags drains;
  private final Maintenance maintenance;
  private final MasterElection election;
  private final IntakeCoordinator intakes;
  private final AssignmentLog log;
  private final RoleChangeLog designations;
  private final RelayedClients relayedClients;
  private final ServedSessions served;
  private final ClientLinks links;
  private final HostReachability paths;
  private final SessionHandover handover;
  private final SessionMover moves;
  private final SessionBalancer balancer;
  private final SessionDrainer draining;
  private final OnDemandTask drainSteps;
  private volatile boolean hasStarted;
  private volatile Set<ServerId> slowServers = Set.of();
  private final SessionDirectory directory;
  private final SessionLists lists;
  private final LoginRouter router;
  private final SessionArrivals arrivals;
  private final LoginReservations reservations;
  private volatile ServerPhase phase = ServerPhase.STARTING;
  private final HostListener onHost;

  /**
   * @param zookeeper started by the caller, and closed by it after this
   * @param targets what this server presents
   * @param checkedClock decides when a maintenance is over
   * @param onHost told of hosts' sessions, but not of Sandrift's own client, nor under a policy
   *     that ignores where a volume's data are
   */
  public Distribution(
      DistributionEnvironment environment,
      PresentedTargets targets,
      CuratorFramework zookeeper,
      PeerCalls peers,
      DistributionLimits limits,
      Clock clock,
      CheckedClock checkedClock,
      HostListener onHost) {
    this.onHost = onHost;
    this.environment = environment;
    this.clock = clock;
    PeerRpc rpc = new PeerRpc(peers, thread);
    this.relayedClients = new RelayedClients(environment, rpc, clock);
    this.log = new AssignmentLog(limits.logEntries());
    this.designations = new RoleChangeLog(zookeeper, zookeeperWorker);
    this.policies = new PolicyTable(zookeeper, this::policyChanged);
    this.drains = new DrainFlags(zookeeper);
    this.maintenance = new Maintenance(drains, checkedClock);
    this.election =
        new MasterElection(zookeeper, environment.self(), zookeeperWorker, this::elected);
    SessionAllocator allocator = new SessionAllocator(environment, policies::of, clock);
    this.intakes =
        new IntakeCoordinator(
            environment, allocator, zookeeper, rpc, thread, zookeeperWorker, designations, clock);
    this.served = new ServedSessions(environment, targets);
    SessionLocator locator = new SessionLocator(rpc, thread, clock);
    this.links = new ClientLinks(environment, thread, limits, clock);
    this.paths = new HostReachability(environment, clock);
    ServerSelector selection =
        new ServerSelector(environment, allocator, rpc, thread, limits, clock);
    SlaveRole slave =
        new SlaveRole(environment, election, intakes::review, selection, rpc, thread, limits, log);
    MasterRole master = new MasterRole(environment, election, allocator, selection, thread, clock);
    this.handover = new SessionHandover(environment, rpc, thread, limits, log, clock);
    this.lists = new SessionLists(environment::members, rpc);
    MultipathDrain multipaths =
        new MultipathDrain(environment, lists, this::takesNoSessions, clock);
    this.moves = new SessionMover(environment, served, allocator, handover, rpc);
    this.balancer = new SessionBalancer(allocator, election, environment, thread, moves::order);
    this.draining =
        new SessionDrainer(
            drains,
            served,
            new SessionDrainer.DrainDependencies(
                environment, allocator, handover, moves, paths, multipaths),
            links,
            rpc,
            thread,
            zookeeperWorker,
            clock);
    this.drainSteps =
        thread.whileNeeded(
            Duration.ofSeconds(1),
            () -> draining.drainStep(slowServers.contains(environment.self())));
    this.directory = new SessionDirectory(environment, rpc);
    this.router =
        new LoginRouter(
            environment,
            this::takesNoSessions,
            new LoginRouter.RoutingDependencies(locator, paths, slave, links, policies, multipaths),
            rpc,
            thread,
            limits,
            clock);
    this.arrivals =
        new SessionArrivals(
            environment, targets, served, lists, locator, allocator, rpc, this::arrived);
    this.reservations =
        new LoginReservations(environment, targets, election, drains, locator, paths, clock);
    rpc.serve(
        DistributionMessages.RESERVE,
        (from, asked) -> now(() -> reservations.reserve(asked, phase)));
    rpc.serve(
        DistributionMessages.MOVING,
        (from, notification) -> now(() -> arrivals.moving(notification)));
    rpc.serve(
        DistributionMessages.ARRIVED,
        (from, notification) -> now(() -> arrivals.arrived(notification)));
    rpc.serve(DistributionMessages.LEFT, (from, which) -> moves.left(which.session()));
    rpc.serve(
        DistributionMessages.CLAIM,
        (from, login) -> now(() -> new DistributionMessages.Done(locator.claim(login), "")));
    rpc.serve(DistributionMessages.MOVE, (from, order) -> moves.carryOut(order));
    rpc.serve(
        DistributionMessages.LOG_IN_AGAIN,
        (from, which) -> now(() -> moves.logInAgain(which.session())));
    rpc.serve(DistributionMessages.END, (from, which) -> moves.end(which));
    lists.serve(id -> now(() -> localSessions(id)));
    rpc.serve(
        DistributionMessages.ASSIGNMENTS,
        (from, which) ->
            now(
                () ->
                    new DistributionMessages.Assignments(
                        log.newest(which.session(), which.most()))));
    rpc.serve(DistributionMessages.SELECT, (from, asked) -> master.select(asked));
  }

  /** Starts distribution on this server. ZooKeeper need not be reachable yet. */
  public void start() throws Exception {
    policies.start();
    drains.onChange(
        zookeeperWorker.whileNeeded(Duration.ofSeconds(1), maintenance::endOverdue)::wake);
    hasStarted = true;
    drains.start(this::wakeDrainer);
    wakeDrainer();
    designations.start();
    intakes.start();
    election.start();
    balancer.start();
  }

  /** Lets other servers send clients here. Call it once the portals report logins to this. */
  public void beginServing() {
    advanceTo(ServerPhase.SERVING);
  }

  private synchronized void advanceTo(ServerPhase next) {
    if (next.compareTo(phase) > 0) {
      phase = next;
    }
  }

  /**
   * Prepares for a stop: accepts no new sessions, and hands over this server's intake roles. Waits
   * for that with a timeout; sessions are served meanwhile.
   */
  public void leave() {
    advanceTo(ServerPhase.LEAVING);
    try {
      thread
          .submit(intakes::leave)
          .thenCompose(left -> left)
          .get(HANDOVER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.info(
          "Could not hand over this server's intake roles; the other servers will take them over: {}",
          e);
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
    zookeeperWorker.close();
  }

  // ---- Logins.

  @Override
  public CompletableFuture<LoginRoute> route(
      LoginQuery query, Target target, TargetAddress reached, InetAddress client) {
    return router.routeFromOwnPortal(query, target, reached, client);
  }

  @Override
  public CompletableFuture<LoginRoute> redirect(
      LoginQuery query, Target target, TargetAddress reached, InetAddress client) {
    return router.routeFromGroupPortal(query, target, reached, client);
  }

  @Override
  public List<TargetAddress> paths(Target target, TargetAddress reached) {
    return router.paths(target, reached);
  }

  @Override
  public CompletableFuture<Void> announceRelay(
      TargetAddress to, InetSocketAddress connection, InetAddress client) {
    return relayedClients.announce(to, connection, client);
  }

  @Override
  public InetAddress client(InetSocketAddress connection) {
    return relayedClients.of(connection);
  }

  @Override
  public CompletableFuture<Boolean> belongsToAnotherUser(SessionIdentity identity) {
    return directory.isAnotherUsers(identity);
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

  private void arrived(String session, ServerId server) {
    links.arrived(session);
    paths.arrived(session);
    log.began(session);
    handover.arrived(session, server);
  }

  private List<SessionInfo> localSessions(String id) {
    return served.list(id, handover::destination);
  }

  // ---- Sessions.

  @Override
  public void began(Session session) {
    thread.execute(() -> arrivals.began(session, onHost));
  }

  @Override
  public void ended(Session session) {
    thread.execute(() -> arrivals.ended(session));
  }

  // ---- Moves.

  @Override
  public CompletableFuture<List<SessionInfo>> sessionsHere() {
    return now(() -> localSessions(""));
  }

  @Override
  public CompletableFuture<List<SessionInfo>> sessions() {
    return pollSessions().thenApply(ClusterSessions::sessions);
  }

  /** Lists the sessions of all servers, and the servers that don't answer. */
  public CompletableFuture<ClusterSessions> pollSessions() {
    return lists.listAll(SessionQuery.ALL);
  }

  /** Gives access to searching, paging and counting the cluster's sessions. */
  public SessionLists lists() {
    return lists;
  }

  /**
   * Ends sessions, wherever they are served; their initiators may log in again if they still have
   * access.
   *
   * @param reason for the servers' logs
   * @return the sessions that have ended; a session is left out if its server doesn't answer, or is
   *     too old to end sessions on request
   */
  public CompletableFuture<List<SessionInfo>> end(List<SessionInfo> sessions, String reason) {
    return directory.end(sessions, reason);
  }

  /** A session, from whatever server serves it. */
  public CompletableFuture<Optional<SessionInfo>> session(String id) {
    return directory.find(id).thenApply(found -> found.sessions().stream().findFirst());
  }

  /**
   * The recent decisions of all servers that answer, the newest first.
   *
   * @param session the session's id; empty for all, including elections of intakes and masters
   */
  public CompletableFuture<List<Assignment>> assignments(String session, int maxEntries) {
    List<Assignment> ofServers = session.isEmpty() ? designations(maxEntries) : List.of();
    return directory.assignments(
        new DistributionMessages.SessionSelector(session, maxEntries), ofServers);
  }

  /** The recent elections of intakes and masters, the newest first. */
  public List<Assignment> designations(int maxEntries) {
    return designations.newest(maxEntries);
  }

  @Override
  public CompletableFuture<Void> transfer(String session, ServerId to, String reason) {
    return transfer(session, to, reason, Trace.begin());
  }

  /**
   * As {@link #transfer(String, ServerId, String)}.
   *
   * @param trace the trace id for all log lines about this move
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

  /**
   * Starts to move away the sessions that are affected by this server's faulty network paths. May
   * be called on any thread.
   */
  public void pathsAreFaulty() {
    wakeDrainer();
  }

  /**
   * Sets the servers that the planner has found slow. They hand over their sessions and take no new
   * ones. May be called on any thread.
   */
  public void setSlowServers(Set<ServerId> servers) {
    slowServers = servers;
    wakeDrainer();
  }

  private void wakeDrainer() {
    if (hasStarted) {
      drainSteps.wake();
    }
  }

  @Override
  public boolean takesNoSessions(ServerId server) {
    return isDraining(server) || slowServers.contains(server);
  }

  // ---- What administrators set and see.

  @Override
  public boolean isDraining(ServerId server) {
    return drains.isDraining(server)
        || (phase == ServerPhase.LEAVING && server.equals(environment.self()));
  }

  @Override
  public Set<String> services(ServerId server) {
    return environment.services(server);
  }

  /** The servers that are draining or drained. */
  public Map<ServerId, Drain> draining() {
    return drains.all();
  }

  /**
   * Drains a server: moves its sessions away, and stops it from taking new ones. Waits for
   * ZooKeeper.
   *
   * @param by who asks for it
   */
  public void drain(ServerId server, String by) {
    drains.set(server, by);
  }

  /**
   * Drains a server permanently. Once it has stopped, the cluster doesn't wait for its replicas.
   */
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

  /** The policy in effect for a service. */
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

  /**
   * The intakes that were announced to this server. May be called on any thread, and doesn't block.
   */
  public List<NodeIntake> announcedIntakes() {
    return intakes.announced();
  }

  /** The intakes as this server's own list has them. */
  public CompletableFuture<List<IntakeInfo>> intakes() {
    return now(intakes::list);
  }

  // ---- Miscellaneous.

  private <T> CompletableFuture<T> now(Supplier<T> answer) {
    return CompletableFuture.supplyAsync(answer, thread);
  }

  /** The system's load as decisions see it. */
  public SystemLoad load() {
    return environment.load();
  }
}
