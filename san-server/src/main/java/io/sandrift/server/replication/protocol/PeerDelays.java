package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.StretchLevels;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Tracks how fast the other servers answer {@link LeaseRenewals}, to tell whether a silent
 * secondary is at fault, or this server's own network link. A server that is isolated, or behind a
 * slow link, must not remove healthy replicas from their in-sync sets.
 *
 * <p>In a cluster of two servers neither can tell which one is at fault, so each tries to remove
 * the other at once.
 */
final class PeerDelays {

  /** An answer that takes longer is late. */
  private static final long MAX_PROMPT_DELAY = Duration.ofMillis(300).toNanos();

  /** A server is late after so many late answers in a row. One pause here delays only one. */
  private static final int LATE_ANSWERS = 3;

  /** A server stays late for so long, since a slow link is fast whenever its queue is empty. */
  private static final long LATE_PERIOD = Duration.ofSeconds(5).toNanos();

  private static final class Peer {
    int lateInARow;
    long lateUntil;
    long heardUntil;

    /** Whether its last answer was a refusal, as when its disk hangs. */
    boolean refuses;
  }

  private final ReplicaEnvironment environment;
  private final SafetyRule.Book rules;
  private final Map<ServerId, Peer> peers = new HashMap<>();

  /** When the newest renewal that got a prompt answer was sent. */
  private long promptAt;

  PeerDelays(ReplicaEnvironment environment, SafetyRule.Book rules) {
    this.environment = environment;
    this.rules = rules;
    this.promptAt = environment.now() - LATE_PERIOD;
  }

  /** Names the running servers that are asked. */
  void watch(Set<ServerId> servers) {
    peers.keySet().retainAll(servers);
    servers.forEach(server -> peers.computeIfAbsent(server, first -> new Peer()));
  }

  Set<ServerId> watched() {
    return peers.keySet();
  }

  /**
   * @param askedAtRunning the time of the request in {@link ReplicaEnvironment#runningTime}
   * @param isPeriodic only those renewals count as late, since many others may wait together
   */
  void answered(
      ServerId server, long askedAt, long askedAtRunning, Answer answer, boolean isPeriodic) {
    Peer peer = peers.get(server);
    if (peer == null || answer == Answer.Plain.LOST) {
      return;
    }
    long now = environment.now();
    if (isPeriodic) {
      environment.answeredAfter(server, now - askedAt);
    }
    peer.refuses = !(answer instanceof Answer.Granted);
    int stretch = environment.stretchSince(server, askedAtRunning);
    peer.heardUntil = now + 2 * Leases.RENEWAL_INTERVAL * stretch;
    if (now - askedAt <= MAX_PROMPT_DELAY * stretch || StretchLevels.isStarved(stretch)) {
      peer.lateInARow = 0;
      promptAt = askedAt - promptAt > 0 ? askedAt : promptAt;
    } else if (isPeriodic && ++peer.lateInARow >= LATE_ANSWERS) {
      peer.lateUntil = now + LATE_PERIOD;
    }
  }

  /** Whether this server's link is slow: most of the others answer, but late. */
  boolean areMostPeersLate() {
    return canTell() && 2 * peers.keySet().stream().filter(this::isLate).count() > peers.size();
  }

  /** Whether this server may be cut off: nothing that it has asked since got a prompt answer. */
  boolean hasNoPromptAnswerSince(long time) {
    return canTell() && promptAt - time < 0;
  }

  /**
   * The largest stretch of the servers that are asked, any of which may show that the link works.
   */
  int stretch() {
    return peers.keySet().stream().mapToInt(environment::stretch).max().orElse(1);
  }

  boolean isLate(ServerId server) {
    Peer peer = peers.get(server);
    return peer != null && peer.lateUntil != 0 && peer.lateUntil - environment.now() > 0;
  }

  /** Whether a server is running, and didn't refuse the last renewal. */
  boolean mayLead(ServerId server) {
    Peer peer = peers.get(server);
    return peer != null && !peer.refuses;
  }

  /** Whether a server has just granted a renewal. */
  boolean isResponsive(ServerId server) {
    Peer peer = peers.get(server);
    return peer != null
        && !peer.refuses
        && peer.heardUntil != 0
        && peer.heardUntil - environment.now() > 0;
  }

  private boolean canTell() {
    return peers.size() >= 2 && rules.has(SafetyRule.A_SERVER_WITH_LATE_PEERS_DROPS_NOBODY);
  }
}
