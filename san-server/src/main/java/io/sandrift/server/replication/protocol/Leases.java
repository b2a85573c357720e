package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BinaryOperator;

/**
 * What this server has been granted by others, and has promised them. One lease with each server
 * covers all partitions that this one leads and the other one follows.
 *
 * <pre>
 *   primary     asks ├──────── may serve ────────┤  1.0 s
 *   secondary      answers ├──────── takes nothing over ────────┤  1.5 s
 * </pre>
 *
 * So the promise outlasts the lease as long as no clock is more than half as fast again as another.
 */
final class Leases {

  static final long SERVE = Duration.ofSeconds(1).toNanos();
  static final long PROMISE = Duration.ofMillis(1500).toNanos();
  static final long RENEW = Duration.ofMillis(250).toNanos();

  private final long process;
  private final SafetyRule.Book rules;
  private final Map<ServerRun, LeaseTerm> granted = new HashMap<>();
  private final Map<ServerRun, LeaseTerm> promised = new HashMap<>();

  /** The links that this server has left, kept until their primary knows that. */
  private final Map<ServerId, Map<PartitionId, LinkId>> left = new HashMap<>();

  /** The links that each other server has left, by its last answer. */
  private final Map<ServerId, Map<PartitionId, LinkId>> heard = new HashMap<>();

  /**
   * @param process this run of the server
   */
  Leases(long process, SafetyRule.Book rules) {
    this.process = process;
    this.rules = rules;
  }

  /** How a primary asks for a lease, or for more of it. */
  Message.AskLease ask(ServerId server) {
    return new Message.AskLease(process, heard.getOrDefault(server, Map.of()));
  }

  /** A secondary promises; the promise begins with this answer. */
  Answer.Granted answer(ServerId primary, Message.AskLease ask, long now) {
    Map<PartitionId, LinkId> toTell = left.computeIfAbsent(primary, by -> new HashMap<>());
    ask.heard().forEach(toTell::remove);
    // Kept after it expires, for replicas that let others take over first.
    promised.values().removeIf(term -> !term.holds(now - PROMISE));
    promised
        .computeIfAbsent(new ServerRun(primary, ask.process()), by -> new LeaseTerm(now))
        .extend(now + PROMISE);
    boolean tells = rules.has(SafetyRule.LEASES_NAME_WHAT_WAS_LEFT);
    return new Answer.Granted(process, tells ? new LinkedHashMap<>(toTell) : Map.of());
  }

  /**
   * The primary's lease begins when it asked.
   *
   * @param renewal the number that {@link LeaseRenewals} gave it
   * @param askedAt on this server's clock
   */
  void granted(ServerId secondary, Answer.Granted answer, long renewal, long askedAt) {
    LeaseTerm lease = from(new ServerRun(secondary, answer.process()), askedAt);
    lease.extend(askedAt + SERVE);
    lease.renewedBy(renewal);
    heard.put(secondary, answer.left());
  }

  /** The lease that a run of a secondary grants; renewed for as long as that run goes on. */
  LeaseTerm from(ServerRun secondary, long now) {
    if (!granted.containsKey(secondary)) {
      granted
          .entrySet()
          .removeIf(
              old ->
                  old.getKey().server().equals(secondary.server()) && !old.getValue().holds(now));
    }
    return granted.computeIfAbsent(secondary, by -> new LeaseTerm(now));
  }

  /** Until when a run of a primary counts on this server; in the past if it doesn't. */
  long promisedTo(ServerRun primary, long now) {
    LeaseTerm term = promised.get(primary);
    return term == null ? now : term.until();
  }

  /**
   * Records that this server has left a link; later answers report that. The newest link counts,
   * since a reopened replica may have accepted an older one that arrived late.
   */
  void left(ServerId primary, PartitionId partition, LinkId link) {
    left.computeIfAbsent(primary, by -> new HashMap<>())
        .merge(partition, link, BinaryOperator.maxBy(LinkId::compareTo));
  }
}
