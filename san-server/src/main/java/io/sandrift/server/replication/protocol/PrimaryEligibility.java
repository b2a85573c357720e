package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Decides whether a replica's data are recent enough for it to become primary. Only members of the
 * in-sync set have all acknowledged writes. An unsure member (one that may have lost writes)
 * qualifies only if every other member reports that it is unsure too, or has an empty disk.
 *
 * <p>A member that doesn't answer may never return. So after a timeout the unsure replica becomes
 * primary anyway. It has all flushed data, and its {@link Takeover} records the possible loss of
 * the rest.
 */
final class PrimaryEligibility {

  /** The interval between two queries to the same member. */
  private static final long QUERY_INTERVAL = Duration.ofMillis(500).toNanos();

  /**
   * Members are asked at least this many times, even if the timeout is short or this process was
   * paused. That gives a running member time to open the volume and answer.
   */
  private static final int MIN_QUERIES = 7;

  private final Replica replica;
  private final SharedReplicaState host;
  private final Set<ServerId> noBetter = new HashSet<>();
  private long epoch;
  private long askAt;

  /** When the wait for silent members ends; set with the first request of an epoch. */
  private long waitUntil;

  private long unanswered;

  /** Whether the copy was unsure when it was opened, and hasn't asked anybody yet. */
  private boolean isWaitingSinceStart;

  PrimaryEligibility(Replica replica, SharedReplicaState host) {
    this.replica = replica;
    this.host = host;
    this.isWaitingSinceStart = replica.copy().record().isUnsure();
    this.askAt = replica.now();
  }

  /**
   * Whether this replica may become primary. Asks the other members if necessary; the caller polls.
   */
  boolean mayLead(long now) {
    PartitionState entry = replica.entry();
    ReplicaRecord record = replica.copy().record();
    if (!entry.inSync().contains(replica.self())
        && replica.rules().has(SafetyRule.ONLY_MEMBERS_LEAD)) {
      return false;
    }
    if (record.isNone()) {
      return !replica.rules().has(SafetyRule.EMPTY_DISKS_DONT_LEAD);
    }
    if (!record.isUnsure() || !replica.rules().has(SafetyRule.UNSURE_COPIES_WAIT)) {
      return true;
    }
    if (epoch != entry.epoch()) {
      epoch = entry.epoch();
      noBetter.clear();
      // A closed volume may be opened long after the start, and has waited all that time.
      waitFrom(isWaitingSinceStart ? host.startedAt() : now);
      isWaitingSinceStart = false;
    }
    Set<ServerId> unknown = new HashSet<>(entry.inSync());
    unknown.remove(replica.self());
    unknown.removeAll(noBetter);
    if (!unknown.isEmpty() && now - askAt >= 0) {
      askAt = now + QUERY_INTERVAL * replica.stretch();
      unanswered++;
      unknown.forEach(server -> ask(server, entry));
    }
    return unknown.isEmpty() || (now - waitUntil >= 0 && unanswered >= MIN_QUERIES);
  }

  private void waitFrom(long since) {
    waitUntil = since + host.unsureWait();
    unanswered = 0;
  }

  private void ask(ServerId server, PartitionState entry) {
    long asked = entry.epoch();
    replica
        .environment()
        .send(
            server,
            new Message.AskStanding(replica.partition(), entry),
            answer -> {
              if (epoch == asked
                  && (answer == Answer.Standing.UNSURE || answer == Answer.Standing.NONE)) {
                noBetter.add(server);
              } else if (answer == Answer.Standing.SURE || answer == Answer.Plain.OPENING) {
                // That member has, or may have, all writes, and will take over once it can.
                waitFrom(replica.now());
              }
            });
  }

  /** This replica's answer when another member asks whether it may lead. */
  Answer standing(long asked) {
    ReplicaRecord record = replica.copy().record();
    if (asked != replica.entry().epoch()) {
      return Answer.Plain.REFUSED;
    }
    if (record.isNone()) {
      return Answer.Standing.NONE;
    }
    return record.isUnsure() ? Answer.Standing.UNSURE : Answer.Standing.SURE;
  }
}
