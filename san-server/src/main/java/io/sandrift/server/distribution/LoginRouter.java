package io.sandrift.server.distribution;

import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.server.iscsi.ClientDistribution;
import io.sandrift.server.iscsi.LoginRoute;
import io.sandrift.server.iscsi.Target;
import io.sandrift.server.iscsi.login.LoginQuery;
import io.sandrift.server.iscsi.portal.PortalGroup;
import io.sandrift.server.iscsi.portal.Portals;
import io.sandrift.server.iscsi.session.SessionIdentity;
import io.sandrift.server.net.Trace;
import io.sandrift.server.net.peer.PeerRpc;
import java.net.InetAddress;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which server serves each iSCSI login, and whether the client is redirected or relayed
 * there.
 *
 * <pre>
 *   login ──▶ expected here (reserved)? ──▶ here
 *         ──▶ a path to a multipath volume? ──▶ here, unless this server is being emptied
 *         ──▶ being moved to another server? ──▶ there
 *         ──▶ the policy, or the master, selects ──▶ reserve there ──▶ redirect or relay
 *                        ▲                              │ refused
 *                        └──────────────────────────────┘ at most twice, then here
 * </pre>
 *
 * <p>A login that another server has sent here finds its reservation and is served, so no client is
 * forwarded twice. The methods of {@link ClientDistribution} may be called on any thread; the rest
 * is confined to the {@code distribution} thread.
 */
final class LoginRouter {

  private static final Logger LOG = LoggerFactory.getLogger(LoginRouter.class);

  /** The portal that a client has connected to, as it knows it. */
  private record Reached(TargetAddress portal, boolean isGroup) {}

  /** The objects that find a session's server and send the client there. */
  record RoutingDependencies(
      SessionLocator locator,
      HostReachability paths,
      SlaveRole slave,
      ClientLinks links,
      PolicyTable policies,
      MultipathDrain multipaths) {}

  private final DistributionEnvironment environment;
  private final Predicate<ServerId> takesNoSessions;
  private final SessionLocator locator;
  private final HostReachability paths;
  private final SlaveRole slave;
  private final ClientLinks links;
  private final PolicyTable policies;
  private final MultipathDrain multipaths;
  private final PeerRpc rpc;
  private final Worker thread;
  private final DistributionLimits limits;
  private final Clock clock;

  LoginRouter(
      DistributionEnvironment environment,
      Predicate<ServerId> takesNoSessions,
      RoutingDependencies dependencies,
      PeerRpc rpc,
      Worker thread,
      DistributionLimits limits,
      Clock clock) {
    this.environment = environment;
    this.takesNoSessions = takesNoSessions;
    this.locator = dependencies.locator();
    this.paths = dependencies.paths();
    this.slave = dependencies.slave();
    this.links = dependencies.links();
    this.policies = dependencies.policies();
    this.multipaths = dependencies.multipaths();
    this.rpc = rpc;
    this.thread = thread;
    this.limits = limits;
    this.clock = clock;
  }

  /** Routes a login that has reached one of this server's own portals. */
  CompletableFuture<LoginRoute> routeFromOwnPortal(
      LoginQuery query, Target target, TargetAddress reached, InetAddress client) {
    return identifyAndChoose(query, target, new Reached(reached, false), client);
  }

  /** Routes a login that has reached the group portal, which redirects even to this server. */
  CompletableFuture<LoginRoute> routeFromGroupPortal(
      LoginQuery query, Target target, TargetAddress reached, InetAddress client) {
    return identifyAndChoose(query, target, new Reached(reached, true), client)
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
        .min(Comparator.comparing(takesNoSessions::test))
        .orElse(server);
  }

  /** Finds the login's session, and continues on the {@code distribution} thread. */
  private CompletableFuture<LoginRoute> identifyAndChoose(
      LoginQuery query, Target target, Reached reached, InetAddress client) {
    DistributionMessages.SessionRef who =
        new DistributionMessages.SessionRef(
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
                        known -> chooseServer(locator.traced(known), target, reached), thread)
                    .whenComplete(
                        (found, failure) -> {
                          if (failure != null
                              && !FaultHandler.reportIfBug("Choosing a server", failure)) {
                            LOG.error("no decision for {}", who, failure);
                          }
                          route.complete(failure == null ? found : here);
                        })
                    .exceptionally(FaultHandler::endOfChain);
              } catch (RuntimeException e) {
                if (!FaultHandler.reportIfBug("Choosing a server", e)) {
                  LOG.error("no decision for {}", who, e);
                }
                route.complete(here);
              }
            });
    if (!isTaken) {
      route.complete(new LoginRoute.Unavailable("the server stops"));
    }
    return route;
  }

  List<TargetAddress> paths(Target target, TargetAddress reached) {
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

  /** Follows a reservation, a multipath host's choice or a move, and otherwise asks the policy. */
  private CompletableFuture<LoginRoute> chooseServer(
      DistributionMessages.SessionRef who, Target target, Reached reached) {
    String id = who.session();
    ServerId self = environment.self();
    if (reached.isGroup()) {
      paths.onGroupPortalLogin(who);
    }
    ServerId to = locator.isExpected(id) ? self : locator.destination(id);
    // A host that connects to this server's own portal can reach it, even if its path was thought
    // faulty.
    if (!reached.isGroup() && self.equals(to)) {
      if (!takesNoSessions.test(self)) {
        // A login that waits for its volume is retried repeatedly, and must keep its reservation.
        locator.extend(id, clock.instant().plus(limits.arrival()));
      }
      return CompletableFuture.completedFuture(new LoginRoute.Here(id, who.tracing()));
    }
    if (!reached.isGroup() && target.multipath()) {
      return path(who, target, reached);
    }
    boolean mayStay = target.multipath() && !takesNoSessions.test(self);
    ServerId planned = mayStay ? self : to;
    if (planned != null && paths.avoidedBy(who, target.service()).contains(planned)) {
      return decide(who, target, reached);
    }
    if (self.equals(to)) {
      return CompletableFuture.completedFuture(new LoginRoute.Here(id, who.tracing()));
    }
    if (mayStay) {
      return CompletableFuture.completedFuture(
          here(who, assignment(who, target, self, "local", self + " has the group portal")));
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

  /** See {@link MultipathDrain}. */
  private CompletableFuture<LoginRoute> path(
      DistributionMessages.SessionRef who, Target target, Reached reached) {
    ServerId self = environment.self();
    Assignment why =
        assignment(who, target, self, MultipathDrain.POLICY, "the host has chosen this path");
    if (!takesNoSessions.test(self)) {
      return CompletableFuture.completedFuture(here(who, why));
    }
    return multipaths
        .hasAnotherPath(who.initiator(), target)
        .thenComposeAsync(
            hasAnother ->
                !hasAnother && multipaths.mayMove(who.initiator(), target)
                    ? decide(who, target, reached)
                    : CompletableFuture.completedFuture(
                        hasAnother
                            ? new LoginRoute.Unavailable(
                                self + " takes no sessions now, and the host has another path")
                            : here(who, why)),
            thread);
  }

  /**
   * Whether a server answers a request. A move's destination may have failed since, and still count
   * as alive.
   */
  private CompletableFuture<Boolean> answers(ServerId server, String session) {
    return rpc.ask(
            server,
            DistributionMessages.SESSIONS,
            new DistributionMessages.SessionSelector(session, 1),
            limits.reservation())
        .handle((answer, failure) -> failure == null);
  }

  private CompletableFuture<LoginRoute> decide(
      DistributionMessages.SessionRef who, Target target, Reached reached) {
    locator.abandonMove(who.session());
    return slave
        .decide(who, target, paths.avoidedBy(who, target.service()))
        .thenApplyAsync(decision -> followDecision(who, target, reached, decision), thread);
  }

  /** Sends the host to the selected server. Without one, it stays here if it may. */
  private LoginRoute followDecision(
      DistributionMessages.SessionRef who,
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

  private LoginRoute here(DistributionMessages.SessionRef who, Assignment why) {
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
      DistributionMessages.SessionRef who, Target target, ServerId to, Reached reached) {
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
                        takesNoSessions.test(environment.self())))
        .orElseGet(() -> new LoginRoute.Unavailable(to + " has just gone"));
  }

  private Assignment assignment(
      DistributionMessages.SessionRef who,
      Target target,
      ServerId to,
      String policy,
      String reason) {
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
}
