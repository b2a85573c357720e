package io.sandrift.server.iscsi;

import io.netty.channel.Channel;
import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.server.iscsi.access.AttachmentName;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.server.iscsi.login.Credentials;
import io.sandrift.server.iscsi.login.LoginEnvironment;
import io.sandrift.server.iscsi.login.LoginQuery;
import io.sandrift.server.iscsi.login.TargetLookup;
import io.sandrift.server.iscsi.portal.PortalGroup;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.iscsi.session.SessionIdentity;
import io.sandrift.server.net.Trace;
import io.sandrift.server.scsi.task.HostKind;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the target for one connection's login, checks the initiator's access, and asks client
 * distribution which server should serve it. Every presented target is offered through every
 * portal. Confined to the connection's event loop.
 */
final class PortalEnvironment implements LoginEnvironment {

  /**
   * How a connection has arrived.
   *
   * @param from where the connection comes from
   * @param reached the portal of this server that it has reached, as it knows it
   * @param isGroupPortal whether that is one from which logins are only redirected
   * @param portalGroup this server's own portal group
   */
  record Arrival(
      InetSocketAddress from, TargetAddress reached, boolean isGroupPortal, int portalGroup) {}

  private final PresentedTargets directory;
  private final ClientDistribution distribution;
  private final TargetGuard guard;
  private final InetSocketAddress from;
  private final TargetAddress reached;
  private final boolean isGroupPortal;
  private final int portalGroup;
  private final Channel channel;
  private final LoginQueue queue;
  private volatile @Nullable String sessionId;
  private @Nullable InetAddress client;
  private @Nullable LoginQuery asked;
  private volatile Authentication required = Authentication.NOT_REQUIRED;
  private volatile Trace trace = Trace.NONE;

  PortalEnvironment(
      PresentedTargets directory,
      ClientDistribution distribution,
      TargetGuard guard,
      Arrival arrival,
      Channel channel,
      LoginQueue queue) {
    this.channel = channel;
    this.queue = queue;
    this.isGroupPortal = arrival.isGroupPortal();
    this.portalGroup = arrival.portalGroup();
    this.reached = arrival.reached();
    this.guard = guard;
    this.from = arrival.from();
    this.directory = directory;
    this.distribution = distribution;
  }

  @Override
  public TargetLookup lookup(LoginQuery query) {
    asked = query;
    if (query.targetName() == null) {
      return new TargetLookup.Found(PortalGroup.COMMON, "", guard.discovery());
    }
    String name = query.targetName().value();
    if (isSure(query, name)) {
      return lookup(query, name);
    }
    return new TargetLookup.Undecided(
        directory
            .search(name)
            .thenComposeAsync(
                isKnown ->
                    decision(
                        isKnown || isSure(query, name)
                            ? lookup(query, name)
                            : TargetLookup.unavailable(
                                "this server can't tell now whether the target exists, or whom it admits")),
                channel.eventLoop()));
  }

  /**
   * Whether the cached state is enough to decide. A server whose cache is stale may lack a new
   * target or a new attachment, and initiators take both refusals as final.
   */
  private boolean isSure(LoginQuery query, String name) {
    Target target = directory.find(name);
    String initiator = query.initiatorName().value();
    return target != null
        && (AttachmentName.idOf(initiator).isEmpty() || guard.isAttached(target, initiator));
  }

  private static CompletableFuture<TargetLookup> decision(TargetLookup lookup) {
    return lookup instanceof TargetLookup.Undecided undecided
        ? undecided.decision()
        : CompletableFuture.completedFuture(lookup);
  }

  private TargetLookup lookup(LoginQuery query, String name) {
    @Nullable Target target = directory.find(name);
    if (target == null) {
      return TargetLookup.notFound();
    }
    if (!guard.admits(target, query.initiatorName().value(), client())) {
      // An attached host takes "forbidden" for its fence, and drops the writes that it has cached.
      return guard.isAttached(target, query.initiatorName().value())
          ? TargetLookup.unavailable("the host is attached, but a rule or an import keeps it out")
          : TargetLookup.forbidden();
    }
    String refusal = directory.refusal(target);
    if (refusal != null) {
      return TargetLookup.unavailable(refusal);
    }
    if (query.tsih() != 0) {
      // Refused when the login is complete: it would add a connection to a session.
      return found(query, target);
    }
    InetAddress host = client();
    CompletableFuture<LoginRoute> decision =
        queue.submit(
            channel,
            LoginQueue.Step.ROUTE,
            () ->
                isGroupPortal
                    ? distribution.redirect(query, target, reached, host)
                    : distribution.route(query, target, reached, host));
    // Also when the decision is there at once: a connection can be relayed only while its login
    // waits for a decision.
    return new TargetLookup.Undecided(decision.thenApply(route -> answer(route, query, target)));
  }

  /** The id of the session that this login begins; null if distribution gave none. */
  @Nullable String sessionId() {
    return sessionId;
  }

  /**
   * Where the client is: at the other end of the connection, unless another server relays it here.
   */
  InetAddress client() {
    if (client == null) {
      // Not before the first request: only by then it is known.
      client = distribution.client(from);
    }
    return client;
  }

  /** Whether a session under this initiator's name could be another CHAP user's. */
  boolean hasSeveralUsersFor(String initiator) {
    return required instanceof Authentication.Chap chap && chap.hasSeveralUsersFor(initiator);
  }

  boolean isRelayed() {
    return !client().equals(from.getAddress());
  }

  /** The portal at which the connection has arrived. */
  TargetAddress reached() {
    return reached;
  }

  boolean isEsxi() {
    return asked != null && HostKind.of(asked.initiatorName().value()) == HostKind.ESXI;
  }

  /** See {@link Session#loginRefusal}; call it after the login has authenticated. */
  Supplier<Optional<String>> loginRefusal(SessionIdentity identity, Target target) {
    InetAddress address = client();
    Credentials presented = new Credentials(identity.initiatorName(), identity.user(), required);
    return () -> {
      if (!guard.admits(target, presented.initiator(), address)) {
        return Optional.of("the volume's access list or an import keeps the host out");
      }
      return guard.accepts(target, presented)
          ? Optional.empty()
          : Optional.of("the volume's CHAP users or secrets have changed since the host's login");
    };
  }

  /** See {@link Host#rights}; call it after the login has authenticated. */
  Predicate<String> rights(SessionIdentity identity) {
    String initiator = identity.initiatorName();
    String user = identity.user();
    InetAddress address = client();
    Authentication passed = required;
    return name -> {
      Target other = directory.find(name);
      if (other == null
          || directory.refusal(other) != null
          || !guard.admits(other, initiator, address)) {
        return false;
      }
      Authentication needed = guard.authentication(other, initiator);
      return needed instanceof Authentication.Chap chap
          ? chap.isProvenBy(passed, user, initiator)
          : needed != null;
    };
  }

  /** Reports a refused login, with the names received so far. */
  void tellRefusal(RefusalListener listener, String reason) {
    listener.refused(
        client(),
        asked == null ? "" : asked.initiatorName().value(),
        asked == null ? "" : Objects.toString(asked.targetName(), ""),
        reason);
  }

  /** Who wants to log in to what, for the log; empty until the connection has said so. */
  String who() {
    if (asked == null) {
      return "";
    }
    return "of "
        + asked.initiatorName()
        + (asked.targetName() == null ? " for discovery " : " to " + asked.targetName() + " ");
  }

  /** The trace id that this login's log lines share with those of other servers. */
  Trace trace() {
    return trace;
  }

  private TargetLookup answer(LoginRoute route, LoginQuery query, Target target) {
    trace = route.trace();
    if (route instanceof LoginRoute.Here here) {
      sessionId = here.sessionId();
      return found(query, target);
    } else if (route instanceof LoginRoute.Redirect redirect) {
      return new TargetLookup.Moved(redirect.address(), false);
    } else if (route instanceof LoginRoute.Relay relay) {
      return new TargetLookup.Relayed(relay.address(), relay.ended());
    }
    return TargetLookup.unavailable(((LoginRoute.Unavailable) route).reason());
  }

  private TargetLookup found(LoginQuery query, Target target) {
    @Nullable Authentication authentication =
        guard.authentication(target, query.initiatorName().value());
    if (authentication != null) {
      required = authentication;
    }
    return authentication == null
        ? TargetLookup.unavailable("the volume's CHAP secrets can't be read; the log says why")
        : new TargetLookup.Found(target.portalGroup(portalGroup), target.alias(), authentication);
  }
}
