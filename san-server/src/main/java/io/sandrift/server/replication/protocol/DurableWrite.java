package io.sandrift.server.replication.protocol;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one replicated write that becomes durable on all replicas before it is acknowledged, which
 * saves its sender a separate flush. A small write goes through the write log of each disk:
 *
 * <pre>
 *   primary     Write ─▶ logs ───────────────────┬▶ stores ─▶ DURABLE
 *   secondary            logs, stores ─ DURABLE ─┘
 * </pre>
 *
 * <p>A large write is synced in place:
 *
 * <pre>
 *   primary     Write, Sync ─▶             ┌▶ stores, syncs ──────┬▶ DURABLE
 *   secondary                 stores ─ DONE ┴ syncs ─────── DONE ─┘
 * </pre>
 *
 * <p>This is only an optimization. After anything unusual the write ends with DONE, and its sender
 * flushes as for any other write.
 */
final class DurableWrite {

  /** Snapshots and handovers wait for writes, so a slower sync is left to a flush. */
  static final long SYNC_TIMEOUT = Duration.ofMillis(50).toNanos();

  private final Replica replica;
  private final ReplicaSet set;
  private final long epoch;
  private final boolean usesLogs;

  /** The members' syncs and the primary's that haven't ended. */
  private int awaited = 1;

  private boolean isPossible;
  private long until;

  /** Set while the write is stored everywhere, and waits only for syncs. */
  private @Nullable Reply reply;

  /** Create this just before the write is sent. */
  DurableWrite(Replica replica, ReplicaSet set, Range range) {
    this.replica = replica;
    this.set = set;
    this.epoch = replica.entry().epoch();
    this.isPossible = isSetUnchanged();
    // While a link opens, a resumed primary would take a new mark for a difference.
    this.usesLogs = !isPossible || !replica.store().prepareSync(range);
  }

  ReplicaStorage.Durability durability() {
    return usesLogs ? ReplicaStorage.Durability.BY_LOG : ReplicaStorage.Durability.BY_SYNC;
  }

  /** Tells whether one replica, which has answered the write, has it in its log. */
  void logged(boolean isLogged) {
    isPossible &= isLogged || !replica.rules().has(SafetyRule.DURABLE_WRITES_NEED_EVERY_LOG);
  }

  /** Asks the members to sync the write with this number, which has just been sent. */
  void syncMembers(long number) {
    for (SecondaryLink member : set.members()) {
      if (isPossible && !usesLogs && member.isCounted()) {
        awaited++;
        replica
            .environment()
            .send(
                member.server,
                new Message.Sync(replica.partition(), member.link, number),
                answer -> synced(answer == Answer.Plain.DONE));
      }
    }
  }

  /**
   * Syncs the primary's replica, which has stored the write.
   *
   * @param then gets DURABLE or DONE
   * @param onFailure runs if this sync fails, even after {@code then}
   */
  void syncHere(Reply then, Runnable onFailure) {
    reply = then;
    until = replica.now() + SYNC_TIMEOUT;
    if (!isPossible) {
      end(RequestOutcome.DONE);
      return;
    }
    if (usesLogs) {
      synced(true);
      return;
    }
    replica
        .copy()
        .sync(
            isDone -> {
              if (!isDone) {
                onFailure.run();
              }
              synced(isDone);
            });
  }

  void tick(long now) {
    if (now - until > 0) {
      end(RequestOutcome.DONE);
    }
  }

  private void synced(boolean isDone) {
    isPossible &= isDone || !replica.rules().has(SafetyRule.DURABLE_WRITES_NEED_EVERY_SYNC);
    if (--awaited == 0) {
      end(isPossible && isSetUnchanged() ? RequestOutcome.DURABLE : RequestOutcome.DONE);
    }
  }

  private boolean isSetUnchanged() {
    return (replica.entry().epoch() == epoch && set.isComplete())
        || !replica.rules().has(SafetyRule.DURABLE_WRITES_NEED_A_COMPLETE_SET);
  }

  private void end(RequestOutcome outcome) {
    Reply waiting = reply;
    reply = null;
    if (waiting != null) {
      waiting.end(outcome);
    }
  }
}
