package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BinaryOperator;

/**
 * The leases that this server holds as a primary, and the promises not to take over that it has
 * given as a secondary. One lease for each peer covers all partitions where this server is primary
 * and the peer is secondary.
 *
 * <pre>
 *   primary     asks ├──────── may serve ────────┤  1.0 s
 *   secondary      answers ├──────── takes nothing over ────────┤  1.5 s
 * </pre>
 *
 * <p>The promise outlasts the lease as long as no clock runs more than 1.5 times as fast as
 * another.
 */
final class Leases {

  static final long LEASE_DURATION = Duration.ofSeconds(1).toNanos();
  static final long PROMISE_DURATION = Duration.ofMillis(1500).toNanos();
  static final long RENEWAL_INTERVAL = Duration.ofMillis(250).toNanos();

  private final long process;
  private final SafetyRule.Book rules;
  private final Map<ServerRun, LeaseTerm> granted = new HashMap<>();
  private final Map<ServerRun, LeaseTerm> promised = new HashMap<>();

  /**
   * The links that this server has left as a secondary, kept until their primary confirms that it
   * knows.
   */
  private final Map<ServerId, Map<PartitionId, LinkId>> left = new HashMap<>();

  /** The links that each secondary has left, according to its last answer. */
  private final Map<ServerId, Map<PartitionId, LinkId>> heard = new HashMap<>();

  /**
   * @param process identifies this process of the server
   */
  Leases(long process, SafetyRule.Book rules) {
    this.process = process;
    this.rules = rules;
  }

  /** Builds a primary's request for a new or renewed lease. */
  Message.AskLease ask(ServerId server) {
    return new Message.AskLease(process, heard.getOrDefault(server, Map.of()));
  }

  /** Grants a lease as a secondary. The promise not to take over runs from now. */
  Answer.Granted answer(ServerId primary, Message.AskLease ask, long now) {
    Map<PartitionId, LinkId> toTell = left.computeIfAbsent(primary, by -> new HashMap<>());
    ask.heard().forEach(toTell::remove);
    // An expired promise is kept for a while: replicas later in the takeover order count their
    // delay from its end.
    promised.values().removeIf(term -> !term.holds(now - PROMISE_DURATION));
    promised
        .computeIfAbsent(new ServerRun(primary, ask.process()), by -> new LeaseTerm(now))
        .extend(now + PROMISE_DURATION);
    boolean tells = rules.has(SafetyRule.LEASES_NAME_WHAT_WAS_LEFT);
    return new Answer.Granted(process, tells ? new LinkedHashMap<>(toTell) : Map.of());
  }

  /**
   * Records a granted lease. It runs from the time of the request, not of the answer.
   *
   * @param renewal the number that {@link LeaseRenewals} gave the request
   * @param askedAt on this server's clock
   */
  void granted(ServerId secondary, Answer.Granted answer, long renewal, long askedAt) {
    LeaseTerm lease = from(new ServerRun(secondary, answer.process()), askedAt);
    lease.extend(askedAt + LEASE_DURATION);
    lease.renewedBy(renewal);
    heard.put(secondary, answer.left());
  }

  /**
   * Returns the lease from one process of a secondary. Renewals extend the same object while that
   * process lives.
   */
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

  /**
   * Returns when the promise to a primary's process ends; {@code now} or earlier if there is none.
   */
  long promisedTo(ServerRun primary, long now) {
    LeaseTerm term = promised.get(primary);
    return term == null ? now : term.until();
  }

  /** Returns the promise to a primary's process, which renewals extend; or one that is over. */
  LeaseTerm promiseTo(ServerRun primary, long now) {
    return promised.getOrDefault(primary, new LeaseTerm(now));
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
