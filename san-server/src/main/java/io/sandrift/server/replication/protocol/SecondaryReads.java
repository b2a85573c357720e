package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets an in-sync secondary answer reads from its own replica, for as long as it follows one link
 * (a replication session from a primary to a secondary). A read is answered if no write touched its
 * range, and the primary confirms that the replica is still in sync: by a read lease, or else by
 * its response to a request that was sent after the read. {@link GrantedReadLeases} is the
 * primary's side.
 *
 * <p>See docs/decisions/0017-secondaries-answer-reads.md.
 */
public final class SecondaryReads {

  /** After a refusal, reads go to the primary for this long. */
  private static final long BACKOFF = Duration.ofMillis(250).toNanos();

  /** One read. It ends with {@link #close}, whatever its result. */
  public final class Read {
    private final UnfinishedWrites.Watch watch;

    private Read(UnfinishedWrites.Watch watch) {
      this.watch = watch;
    }

    /**
     * Whether the data that were read may be answered now; else see {@link #confirm}. On any
     * thread.
     */
    public boolean mayAnswer() {
      return hasLease() && isUnwritten();
    }

    /**
     * Replies DONE if the data that were read may be answered, or MOVED if only the primary can.
     */
    public void confirm(Reply reply) {
      if (isOver || !isUnwritten()) {
        reply.end(RequestOutcome.MOVED);
        return;
      }
      if (unasked == null) {
        List<Waiting> batch = new ArrayList<>(List.of(new Waiting(this, reply)));
        unasked = batch;
        batches.add(batch);
        replica.environment().afterBatch(() -> ask(batch));
      } else {
        unasked.add(new Waiting(this, reply));
      }
    }

    private boolean isUnwritten() {
      return !watch.isWritten() || !has(SafetyRule.WRITES_CANCEL_SECONDARY_READS);
    }

    /** On any thread. */
    public void close() {
      unfinished.end(watch);
    }
  }

  private record Waiting(Read read, Reply reply) {}

  private final Replica replica;
  private final ServerId primary;
  private final LinkId link;
  private final UnfinishedWrites unfinished;

  /** The reads that wait for the primary, grouped by the request that they wait for. */
  private final List<List<Waiting>> batches = new ArrayList<>(0);

  private @Nullable List<Waiting> unasked;
  private boolean wantsLeases;

  /** Until when the primary may keep a promise for a lease that was asked for. */
  private long promisedUntil;

  private volatile long leasedUntil;
  private volatile long backoffUntil;
  private volatile boolean isOver;

  SecondaryReads(Replica replica, ServerId primary, LinkId link, UnfinishedWrites unfinished) {
    this.replica = replica;
    this.primary = primary;
    this.link = link;
    this.unfinished = unfinished;
    this.wantsLeases = replica.hasLeases();
    this.promisedUntil = replica.now();
    this.leasedUntil = promisedUntil;
    this.backoffUntil = promisedUntil;
  }

  /**
   * Called before the store is read, on any thread. Returns null if only the primary can answer.
   */
  @Nullable Read begin(Range range) {
    if (backoffUntil - replica.now() > 0) {
      return null;
    }
    Read read = new Read(unfinished.watch(range));
    if (unfinished.overlaps(range) && has(SafetyRule.SECONDARIES_READ_ONLY_FINISHED_WRITES)) {
      read.close();
      return null;
    }
    return read;
  }

  boolean hasLease() {
    return leasedUntil - replica.now() > 0 || !has(SafetyRule.SECONDARY_READS_NEED_A_LEASE);
  }

  private void ask(List<Waiting> batch) {
    unasked = null;
    if (isOver) {
      return;
    }
    long askedAt = replica.now();
    if (wantsLeases) {
      promisedUntil = askedAt + Leases.PROMISE_DURATION;
    }
    replica
        .environment()
        .send(
            primary,
            new Message.AskReadLease(replica.partition(), link, wantsLeases),
            answer -> answered(batch, askedAt, answer));
  }

  private void answered(List<Waiting> batch, long askedAt, Answer answer) {
    if (!batches.removeIf(each -> each == batch)) {
      return;
    }
    if (answer instanceof Answer.ReadLease lease) {
      unfinished.finishBefore(lease.finished());
      long until = askedAt + Math.min(lease.nanos(), Leases.LEASE_DURATION);
      if (wantsLeases && until - leasedUntil > 0) {
        leasedUntil = until;
      }
    } else {
      backoffUntil = replica.now() + BACKOFF;
    }
    for (Waiting waiting : batch) {
      boolean isDone = answer instanceof Answer.ReadLease && waiting.read.isUnwritten();
      waiting.reply.end(isDone ? RequestOutcome.DONE : RequestOutcome.MOVED);
    }
  }

  /**
   * Returns the leases of this link permanently, so that the primary needn't wait for their end.
   */
  void returnLease() {
    long now = replica.now();
    wantsLeases = false;
    if (has(SafetyRule.RETURNED_READ_LEASES_END)) {
      leasedUntil = now;
    }
    if (promisedUntil - now > 0) {
      promisedUntil = now;
      replica
          .environment()
          .send(primary, new Message.ReturnReadLease(replica.partition(), link), answer -> {});
    }
  }

  /** The replica has left the link. */
  void end() {
    isOver = true;
    returnLease();
    List<Waiting> all = batches.stream().flatMap(List::stream).toList();
    batches.clear();
    all.forEach(waiting -> waiting.reply.end(RequestOutcome.MOVED));
  }

  private boolean has(SafetyRule rule) {
    return replica.rules().has(rule);
  }
}
