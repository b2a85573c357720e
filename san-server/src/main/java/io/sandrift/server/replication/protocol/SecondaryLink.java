package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Another server as its primary sees it, for as long as one link to it lasts. */
final class SecondaryLink {

  /** After this time without an answer the other server counts as lost. */
  static final long PATIENCE = Duration.ofSeconds(1).toNanos();

  /**
   * The same for writes, which may queue at a busy disk. A server that hangs, or whose disk does,
   * loses its lease long before.
   */
  static final long PATIENCE_WITH_WRITES = Duration.ofSeconds(10).toNanos();

  /** The same for what waits for a disk to become durable. */
  static final long PATIENCE_WITH_SYNCS = Duration.ofMinutes(5).toNanos();

  /** How far the other copy is. */
  enum Step {
    /** The link isn't accepted yet. */
    OPENING,
    /** The replica gets every write, and the pieces that differ. */
    COPYING,
    /** The replica is complete, and is being flushed. */
    COMPLETING,
    COMPLETE
  }

  /** Compared by identity. */
  private final class Question implements Consumer<Answer> {
    private final long until;
    private final Consumer<Answer> then;

    private Question(long until, Consumer<Answer> then) {
      this.until = until;
      this.then = then;
    }

    @Override
    public void accept(Answer answer) {
      if (questions.remove(this)) {
        hasFailed |= answer == Answer.Plain.FAILED || answer == Answer.Plain.FULL;
        then.accept(answer);
      }
    }
  }

  final ServerId server;
  final LinkId link;
  private final ReplicaEnvironment environment;

  /** The oldest first, which is mostly the next to be answered. */
  private final Queue<Question> questions = new ArrayDeque<>(2);

  Step step = Step.OPENING;

  /** Whether it is in the set, or may be: the primary does nothing without it. */
  boolean isCounted;

  /** Counted, but silent or refusing: it is being taken out of the set. */
  boolean isLost;

  /** Which run of the other server has accepted the link. */
  long process;

  /** The lease that the member has granted; none before it has accepted the link. */
  @Nullable LeaseTerm lease;

  /**
   * Without leases: a renewal of this number or a higher one was asked of it, or is about to be.
   */
  long awaitedRenewal;

  /** When the lease was first seen to have ended, or 0. */
  long withoutLeaseSince;

  final JoinBacklog backlog;

  /** Whether the long flush at the end of its join has begun, and has ended. */
  boolean isSyncing;

  boolean isSynced;

  /** Whether it has said that its store is full, or has failed. */
  boolean hasFailed;

  private boolean isClosed;

  SecondaryLink(ServerId server, LinkId link, boolean isCounted, Replica primary) {
    this.server = server;
    this.link = link;
    this.isCounted = isCounted;
    this.environment = primary.around();
    this.backlog = new JoinBacklog(primary.store());
  }

  /**
   * @param patience after how long it counts as lost
   * @param then gets REFUSED if the link is closed before the answer
   */
  void ask(Message message, long patience, Consumer<Answer> then) {
    Question question = new Question(environment.now() + patience, then);
    questions.add(question);
    environment.send(server, message, question);
  }

  /** Whether it is out of the set and gets its backlog, so that it may miss a write for now. */
  boolean isCatchingUp() {
    return !isCounted && step == Step.COPYING && !isClosed;
  }

  boolean isOverdue(long now) {
    for (Question question : questions) {
      if (now - question.until > 0) {
        return true;
      }
    }
    return false;
  }

  /** The member's lease, which may be over; null while the member is lost or incomplete. */
  @Nullable LeaseTerm usableLease() {
    return isLost || step.compareTo(Step.COPYING) <= 0 ? null : lease;
  }

  /** Whether it has granted a lease that was asked for later than that. */
  boolean hasGrantedAfter(long askedAt) {
    return lease != null && lease.holds(askedAt + Leases.SERVE);
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Ends all requests to this member. */
  void close() {
    isClosed = true;
    List<Question> open = new ArrayList<>(questions);
    questions.clear();
    open.forEach(question -> question.then.accept(Answer.Plain.REFUSED));
  }
}
