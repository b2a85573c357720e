package io.sandrift.server.distribution;

import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.iscsi.LoginRoute;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a client to the server that was selected for it, either by an iSCSI redirect or by relaying
 * its connection through this server. It tracks the relayed connections, and remembers the clients
 * that did not follow a redirect. Confined to the {@code distribution} thread.
 */
final class ClientLinks {

  private static final Logger LOG = LoggerFactory.getLogger(ClientLinks.class);

  /** How long a client that ignored a redirect is relayed without another try. */
  private static final Duration REDIRECT_RETRY_DELAY = Duration.ofHours(1);

  private final DistributionEnvironment environment;
  private final Worker thread;
  private final DistributionLimits limits;
  private final Clock clock;

  /** The destinations of redirected sessions that haven't arrived yet. */
  private final ExpiringMap<ServerId> redirected;

  /** Initiators that were redirected and came back, with the server that they were sent to. */
  private final ExpiringMap<ServerId> ignoringRedirects;

  /** The relayed connections, by session. */
  private final Map<String, Relayed> relayed = BoundedMaps.map();

  private static final class Relayed {
    private final String initiator;
    private final ServerId to;

    /** The relay's deadline, once it has been asked to end. */
    private Instant endsBy = Instant.EPOCH;

    Relayed(String initiator, ServerId to) {
      this.initiator = initiator;
      this.to = to;
    }
  }

  ClientLinks(
      DistributionEnvironment environment, Worker thread, DistributionLimits limits, Clock clock) {
    this.environment = environment;
    this.thread = thread;
    this.limits = limits;
    this.clock = clock;
    this.redirected = new ExpiringMap<>(clock);
    this.ignoringRedirects = new ExpiringMap<>(clock);
  }

  /**
   * Redirects the client to the selected server, or relays it there.
   *
   * @param kind from the service's policy; a drained server relays no client that can follow a
   *     redirect
   */
  LoginRoute link(
      DistributionMessages.SessionRef who,
      ClientLink kind,
      ServerId to,
      TargetAddress address,
      boolean isDrained) {
    Instant now = clock.instant();
    ClientLink link = kind == ClientLink.RELAY && isDrained ? ClientLink.AUTO : kind;
    ServerId before = redirected.get(who.session());
    if (before != null && environment.isAlive(before)) {
      // The client was redirected and came back, so it doesn't or can't follow redirects.
      who.tracing()
          .on(LOG.atInfo())
          .log("{} did not follow to {}; it is relayed from now on", who.initiator(), before);
      ignoringRedirects.put(who.initiator(), before, now.plus(REDIRECT_RETRY_DELAY));
    }
    if (link == ClientLink.RELAY
        || (link == ClientLink.AUTO && ignoringRedirects.contains(who.initiator()))) {
      redirected.remove(who.session());
      return relay(who, to, address);
    }
    if (link == ClientLink.AUTO) {
      redirected.put(who.session(), to, now.plus(limits.arrival()));
    }
    return new LoginRoute.Redirect(address, who.tracing());
  }

  /**
   * Relays a client that can't reach the server. A drain leaves it connected, since it would only
   * come back.
   */
  LoginRoute relayUnreachable(DistributionMessages.SessionRef who, TargetAddress address) {
    redirected.remove(who.session());
    return new LoginRoute.Relay(address, () -> {}, who.tracing());
  }

  private LoginRoute relay(
      DistributionMessages.SessionRef who, ServerId to, TargetAddress address) {
    Relayed relay = new Relayed(who.initiator(), to);
    relayed.put(who.session(), relay);
    return new LoginRoute.Relay(
        address, () -> thread.execute(() -> relayed.remove(who.session(), relay)), who.tracing());
  }

  /** Records that a session has begun on some server. */
  void arrived(String session) {
    redirected.remove(session);
  }

  /**
   * Ends relayed connections: their clients log in again and are redirected. Clients that ignore
   * redirects would only come back, so they stay connected.
   *
   * @param ask makes a session's server ask the client to log in again
   */
  void end(BiConsumer<ServerId, String> ask) {
    Instant now = clock.instant();
    relayed.forEach(
        (session, relay) -> {
          if (!ignoringRedirects.contains(relay.initiator) && !now.isBefore(relay.endsBy)) {
            relay.endsBy = now.plus(limits.logout()).plus(limits.arrival());
            ask.accept(relay.to, session);
          }
        });
  }
}
