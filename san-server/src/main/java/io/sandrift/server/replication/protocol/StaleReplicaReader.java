package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Reads blocks from out-of-sync replicas for a primary that repairs damaged data. A server that
 * times out isn't asked again for a while.
 */
final class StaleReplicaReader {
  /**
   * A server that has timed out isn't asked for this long, since each request holds a range lock.
   */
  private static final long BACKOFF = Duration.ofSeconds(20).toNanos();

  private final Replica replica;

  /** The other servers know nothing of these links, which serve only to time out requests. */
  private final Map<ServerId, SecondaryLink> links = new HashMap<>();

  private final Map<ServerId, Long> backoffUntil = new HashMap<>();

  StaleReplicaReader(Replica replica) {
    this.replica = replica;
  }

  /**
   * @param then gets {@link Answer.Salvaged}, or another answer if that replica can't be read now
   */
  void salvage(ServerId server, Range range, long view, Consumer<Answer> then) {
    long now = replica.now();
    Set<ServerId> running = replica.environment().runningServers();
    if (now - backoffUntil.getOrDefault(server, now) < 0
        || (running.contains(replica.self()) && !running.contains(server))) {
      then.accept(Answer.Plain.LOST);
      return;
    }
    links
        .computeIfAbsent(server, first -> new SecondaryLink(server, LinkId.NONE, false, replica))
        .ask(
            new Message.AskSalvage(replica.partition(), LinkId.NONE, range, view),
            SecondaryLink.WRITE_TIMEOUT,
            then);
  }

  void tick(long now) {
    for (SecondaryLink link : List.copyOf(links.values())) {
      if (link.isOverdue()) {
        backoffUntil.put(link.server, now + BACKOFF);
        close(link);
      }
    }
  }

  boolean isAsking() {
    return links.values().stream().anyMatch(SecondaryLink::awaitsAnswer);
  }

  /** Waits no longer for any answer. */
  void abandonRequests() {
    List.copyOf(links.values()).forEach(this::close);
  }

  private void close(SecondaryLink link) {
    links.remove(link.server, link);
    link.close();
  }
}
