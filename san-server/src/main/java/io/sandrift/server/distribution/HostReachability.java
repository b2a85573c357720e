package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the servers to which a host should not be sent: those to which its network path is faulty,
 * and those at which it did not arrive after a group portal redirected it. Confined to the {@code
 * distribution} thread.
 */
final class HostReachability {

  private static final Logger LOG = LoggerFactory.getLogger(HostReachability.class);

  /**
   * A host that returns to the group portal sooner may only have looked up its redirect, without
   * trying to connect.
   */
  static final Duration MIN_CONNECT_ATTEMPT = Duration.ofSeconds(2);

  /** Longer than initiators try to connect. */
  private static final Duration MAX_CONNECT_ATTEMPT = Duration.ofMinutes(1);

  /** How long a host isn't sent to a server at which it failed to arrive, as behind a firewall. */
  static final Duration AVOID_TIME = Duration.ofMinutes(10);

  private record Redirect(ServerId to, Instant at) {}

  private final DistributionEnvironment environment;
  private final InstantSource clock;

  /** By session, until it arrives. */
  private final ExpiringMap<Redirect> redirects;

  /** Grouped by {@link #host}. */
  private final ExpiringMap<ServerId> unreached;

  HostReachability(DistributionEnvironment environment, InstantSource clock) {
    this.environment = environment;
    this.clock = clock;
    this.redirects = new ExpiringMap<>(clock);
    this.unreached = new ExpiringMap<>(clock);
  }

  void redirected(DistributionMessages.SessionRef who, ServerId to) {
    Redirect last = redirects.get(who.session());
    if (who.address() != null && (last == null || !last.to().equals(to))) {
      Instant now = clock.instant();
      redirects.put(who.session(), new Redirect(to, now), now.plus(MAX_CONNECT_ATTEMPT));
    }
  }

  void arrived(String session) {
    redirects.remove(session);
  }

  /** Notes a login at a group portal. */
  void onGroupPortalLogin(DistributionMessages.SessionRef who) {
    Redirect last = redirects.get(who.session());
    Instant now = clock.instant();
    if (last != null && !now.isBefore(last.at().plus(MIN_CONNECT_ATTEMPT))) {
      LOG.warn("{} didn't arrive at {}, and gets other servers for a while", host(who), last.to());
      redirects.remove(who.session());
      unreached.put(host(who) + " " + last.to(), host(who), last.to(), now.plus(AVOID_TIME));
    }
  }

  /**
   * The servers that a host should avoid. These are never all servers that take sessions, and never
   * include the server on the host's own machine.
   */
  Set<ServerId> avoidedBy(DistributionMessages.SessionRef who, String service) {
    String address = who.address();
    if (address == null) {
      return Set.of();
    }
    Set<ServerId> faulty = new HashSet<>(environment.members());
    faulty.removeIf(server -> !environment.isBadFor(address, server));
    Set<ServerId> all = new HashSet<>(faulty);
    unreached.inGroup(host(who)).forEach(all::add);
    if (all.isEmpty()) {
      return all;
    }
    Optional<ServerId> own = environment.serverAt(address);
    for (Set<ServerId> avoided : List.of(all, faulty)) {
      own.ifPresent(avoided::remove);
      if (environment.load().admitting(service).stream()
          .anyMatch(each -> !avoided.contains(each.server()))) {
        return avoided;
      }
    }
    return Set.of();
  }

  /** Whether this server's own path to a host is faulty, and another server can take the host. */
  boolean isBadHere(DistributionMessages.SessionRef who, String service) {
    String address = who.address();
    return address != null
        && environment.isBadFor(address, environment.self())
        && avoidedBy(who, service).contains(environment.self());
  }

  private static String host(DistributionMessages.SessionRef who) {
    return who.initiator() + " at " + who.address();
  }
}
