package io.sandrift.server.admin.sso;

import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The sign-ins whose code is spent, but whose UserInfo couldn't be read. They stay in this server's
 * memory until their tickets expire, so that the caller can repeat its request. Safe for all
 * threads.
 */
final class UnfinishedGrants {
  static final int MAX_GRANTS = 100;

  private record Kept(Provider.Grant grant, Instant until) {}

  private final InstantSource clock;

  /** By the ticket's nonce. Guarded by this. */
  private final Map<String, Kept> grants = new HashMap<>();

  UnfinishedGrants(InstantSource clock) {
    this.clock = clock;
  }

  /** Beyond the limit, the person has to begin again. */
  synchronized void keep(Ticket ticket, Provider.Grant grant) {
    grants.values().removeIf(kept -> kept.until().isBefore(clock.instant()));
    if (grants.size() < MAX_GRANTS) {
      grants.put(ticket.nonce(), new Kept(grant, ticket.expires()));
    }
  }

  synchronized Optional<Provider.Grant> take(Ticket ticket) {
    return Optional.ofNullable(grants.remove(ticket.nonce())).map(Kept::grant);
  }
}
