package io.sandrift.server.replication.protocol;

import io.sandrift.server.replication.protocol.ReplicaStorage.Durability;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The primary's writes in flight. Each goes to all members first, and to the primary's own replica
 * when all have answered. So no read at the primary returns a write that a failover could still
 * lose.
 *
 * <p>The state of a write has two parts: {@link LocalWrite} and {@link Refusal}. An illegal
 * transition is a bug, and takes the replica out of service before the write is acknowledged. So
 * does a write that wouldn't wait for every member of the in-sync set.
 */
final class ReplicatedWrites {
  /** Decides about a write for which an in-sync replica has no space. */
  interface WhenFull {
    /** The full replica leaves the in-sync set, and the write continues. */
    WhenFull DROP_THE_COPY =
        new WhenFull() {
          @Override
          public boolean refuses(boolean isFullHere) {
            return false;
          }

          @Override
          public void rollBack(List<SecondaryLink> members, Runnable then) {
            then.run();
          }
        };

    /**
     * Whether the write fails instead, and the set stays as it is.
     *
     * @param isFullHere whether it is the primary's copy that has no space
     */
    boolean refuses(boolean isFullHere);

    /** Rolls back a refused write at these members, by copying its range from the primary. */
    void rollBack(List<SecondaryLink> members, Runnable then);
  }

  /**
   * How far a write has come at the primary's own replica.
   *
   * <pre>
   *   WAITING ──all members have answered, none has refused──▶ WRITING ──any result──▶ ENDED
   * </pre>
   */
  private enum LocalWrite {
    WAITING,
    WRITING,
    ENDED;

    boolean mayBecome(LocalWrite next) {
      return switch (this) {
        case WAITING -> next == WRITING;
        case WRITING -> next == ENDED;
        case ENDED -> false;
      };
    }
  }

  /**
   * Whether a write is refused because an in-sync replica is full, and how far it is undone.
   *
   * <pre>
   *   NONE ──no space──▶ REFUSED ──all have answered──▶ ROLLING_BACK ──range copied──▶ ROLLED_BACK
   * </pre>
   */
  private enum Refusal {
    NONE,
    REFUSED,
    ROLLING_BACK,
    ROLLED_BACK;

    boolean mayBecome(Refusal next) {
      return switch (this) {
        case NONE -> next == REFUSED;
        case REFUSED -> next == ROLLING_BACK;
        case ROLLING_BACK -> next == ROLLED_BACK;
        case ROLLED_BACK -> false;
      };
    }
  }

  private final class InFlightWrite {
    private final Message.Write write;
    private final Consumer<ReplicaStorage.Written> then;
    private final WhenFull whenFull;
    private final List<SecondaryLink> awaited = new ArrayList<>(2);

    /** Null unless the write is to become durable. */
    private final @Nullable DurableWrite durable;

    private final Durability durability;

    /** What {@link ReplicaStorage#prepare} has returned, until it is written or abandoned. */
    private @Nullable Content prepared;

    private LocalWrite local = LocalWrite.WAITING;
    private Refusal refusal = Refusal.NONE;

    /** The result at the primary's replica, once the local write has ended. */
    private ReplicaStorage.@Nullable Written written;

    private InFlightWrite(
        Message.Write write,
        WhenFull whenFull,
        @Nullable DurableWrite durable,
        Consumer<ReplicaStorage.Written> then) {
      this.durable = durable;
      this.durability = durable == null ? Durability.BY_LATER_FLUSH : durable.durability();
      this.write = write;
      this.whenFull = whenFull;
      this.then = then;
    }

    private void sendTo(SecondaryLink member) {
      member.ask(
          over(member),
          SecondaryLink.WRITE_TIMEOUT,
          answer -> {
            noteLogged(answer == Answer.Plain.DURABLE);
            if (answer == Answer.Plain.DONE
                || answer == Answer.Plain.DURABLE
                || (answer == Answer.Plain.FULL && keepsLinkWhenFull(member))) {
              awaited.remove(member);
              proceed();
            } else if (!member.isClosed()) {
              lost.accept(member);
            }
          });
    }

    /** Returns whether a member that had no space for the write keeps its link. */
    private boolean keepsLinkWhenFull(SecondaryLink member) {
      if (member.isCatchingUp()) {
        member.backlog.foundNoSpace(write.range(), replica.now());
        return true;
      }
      if (member.membership() != LinkMembership.COUNTED || !whenFull.refuses(false)) {
        return false;
      }
      noteRefusal();
      return true;
    }

    /** Several replicas may be full, and only the first changes the state. */
    private void noteRefusal() {
      if (refusal == Refusal.NONE) {
        become(Refusal.REFUSED);
      }
    }

    private Message.Write over(SecondaryLink member) {
      return new Message.Write(
          write.partition(),
          member.link,
          write.number(),
          finished(),
          write.range(),
          write.content(),
          write.id(),
          durability == Durability.BY_LOG);
    }

    private void noteLogged(boolean isLogged) {
      if (durable != null && durability == Durability.BY_LOG) {
        durable.logged(isLogged);
      }
    }

    private Content prepare() {
      return replica.store().prepare(write.range(), write.content(), durability);
    }

    /** Revokes the record of a write that won't reach the primary's replica, if it has one. */
    private void abandon(SafetyRule rule, Runnable onRevoked) {
      Content unwritten = prepared;
      prepared = null;
      if (unwritten instanceof ReplicaStorage.Logged logged && replica.rules().has(rule)) {
        replica.copy().abandon(logged, onRevoked);
      } else {
        onRevoked.run();
      }
    }

    private void proceed() {
      if (awaited.isEmpty() && local == LocalWrite.WAITING && refusal == Refusal.NONE) {
        writeHere();
      }
      if (!awaited.isEmpty() || local == LocalWrite.WRITING) {
        return;
      }
      switch (refusal) {
        case NONE -> finish(Objects.requireNonNull(written));
        case REFUSED -> rollBack();
        case ROLLING_BACK -> {}
        case ROLLED_BACK -> finish(ReplicaStorage.Written.FULL);
      }
    }

    /** A local write that ends synchronously makes {@link #proceed} call this twice. */
    private void finish(ReplicaStorage.Written result) {
      if (inFlight.remove(this)) {
        then.accept(result);
      }
    }

    /**
     * Rolls back a refused write. It counts as unfinished meanwhile, so that a takeover would
     * resync its range.
     */
    private void rollBack() {
      if (become(Refusal.ROLLING_BACK)) {
        abandon(SafetyRule.REFUSED_RECORDS_ARE_REVOKED, this::rollBackAtMembers);
      }
    }

    private void rollBackAtMembers() {
      if (isOver) {
        return;
      }
      List<SecondaryLink> counted = members.stream().filter(SecondaryLink::isCounted).toList();
      whenFull.rollBack(
          counted,
          () -> {
            if (become(Refusal.ROLLED_BACK)) {
              counted.stream().filter(SecondaryLink::isLost).forEach(awaited::add);
              proceed();
            }
          });
    }

    private void writeHere() {
      if (!become(LocalWrite.WRITING)) {
        return;
      }
      Content content = prepared != null ? prepared : prepare();
      prepared = null;
      replica.copy().write(write.range(), content, result -> wroteHere(content, result));
    }

    private void wroteHere(Content content, ReplicaStorage.Written result) {
      if (!become(LocalWrite.ENDED)) {
        return;
      }
      noteLogged(content.isDurable());
      written = result;
      if (result == ReplicaStorage.Written.FULL && whenFull.refuses(true)) {
        noteRefusal();
      }
      proceed();
    }

    private boolean become(LocalWrite next) {
      if (!local.mayBecome(next)) {
        return refuseTransition(next);
      }
      local = next;
      return true;
    }

    private boolean become(Refusal next) {
      if (!refusal.mayBecome(next)) {
        return refuseTransition(next);
      }
      refusal = next;
      return true;
    }

    private boolean refuseTransition(Enum<?> next) {
      replica.goOutOfService(
          "its write %s is %s here, with the refusal %s, and was to become %s"
              .formatted(write.number(), local, refusal, next));
      return false;
    }
  }

  private final Replica replica;
  private final Collection<SecondaryLink> members;
  private final Consumer<SecondaryLink> lost;

  /** Ordered by write number. */
  private final Queue<InFlightWrite> inFlight = new ArrayDeque<>(2);

  private long next = 1;
  private boolean isOver;

  /**
   * @param members the servers that the primary has links to; maintained by the primary
   * @param lost told of a member that refuses a write, or fails to carry it out
   */
  ReplicatedWrites(
      Replica replica, Collection<SecondaryLink> members, Consumer<SecondaryLink> lost) {
    this.replica = replica;
    this.members = members;
    this.lost = lost;
  }

  /**
   * Writes to all replicas. The caller has locked the range.
   *
   * @param then gets the result of the local write, once all replicas have answered
   */
  void write(
      Range range, Content content, @Nullable RequestId id, Consumer<ReplicaStorage.Written> then) {
    write(range, content, id, WhenFull.DROP_THE_COPY, null, then);
  }

  void write(
      Range range,
      Content content,
      @Nullable RequestId id,
      WhenFull whenFull,
      @Nullable DurableWrite durable,
      Consumer<ReplicaStorage.Written> then) {
    long number = next++;
    InFlightWrite write =
        new InFlightWrite(
            new Message.Write(replica.partition(), LinkId.NONE, number, number, range, content, id),
            whenFull,
            durable,
            then);
    inFlight.add(write);
    int counted = 0;
    for (SecondaryLink member : members) {
      if (member.isCatchingUp() && member.backlog.isStalled() && !content.isEmpty()) {
        if (replica.rules().has(SafetyRule.WRITES_THAT_A_RESYNC_MISSES_ARE_COPIED)) {
          member.backlog.add(range);
        }
      } else if (member.isEstablished() || member.isCounted()) {
        write.awaited.add(member);
        counted += member.isCounted() ? 1 : 0;
      }
    }
    if (mustAwaitInSyncSet() && counted < replica.entry().inSync().size() - 1) {
      replica.goOutOfService("a write wouldn't wait for every member of the in-sync set");
      return;
    }
    if (!replica.rules().has(SafetyRule.THE_PRIMARY_WRITES_LAST)) {
      write.writeHere();
    }
    if (mayPrepare(write)) {
      // The record or the marks are then synced beside the members', instead of after them.
      write.prepared = write.prepare();
    }
    for (SecondaryLink member : new ArrayList<>(write.awaited)) {
      if (member.isEstablished()) {
        write.sendTo(member);
      }
    }
    write.proceed();
  }

  /** Not while a link opens: a resumed primary would take its own mark for a difference. */
  private static boolean mayPrepare(InFlightWrite write) {
    for (SecondaryLink member : write.awaited) {
      if (member.step() == ResyncStep.OPENING) {
        return false;
      }
    }
    return !write.awaited.isEmpty() && write.local == LocalWrite.WAITING;
  }

  /**
   * Whether the protocol's central invariant is checked. A simulation that leaves out a rule must
   * continue until the data are wrong.
   */
  private boolean mustAwaitInSyncSet() {
    return !isOver && replica.rules() == SafetyRule.Book.ALL;
  }

  /** Builds the message that copies a grain to a member. The caller has locked the range. */
  Message.Write copy(SecondaryLink member, Range range, Content content) {
    return new Message.Write(
        replica.partition(), member.link, next++, finished(), range, content, null);
  }

  /** Sends the waiting writes to an in-sync member that has just accepted its link. */
  void opened(SecondaryLink member) {
    for (InFlightWrite write : new ArrayList<>(inFlight)) {
      if (write.awaited.contains(member)) {
        write.sendTo(member);
      }
    }
  }

  /**
   * Abandons the writes that still wait for secondaries, since this replica is no longer primary.
   */
  void end() {
    isOver = true;
    for (InFlightWrite write : new ArrayList<>(inFlight)) {
      write.abandon(SafetyRule.ABANDONED_RECORDS_ARE_REVOKED, () -> {});
    }
  }

  /** Stops waiting for a member whose link is closed. */
  void closed(SecondaryLink member) {
    if (mustAwaitInSyncSet() && replica.entry().inSync().contains(member.server)) {
      replica.goOutOfService("it has closed its link to " + member.server + ", which is in sync");
      return;
    }
    for (InFlightWrite write : new ArrayList<>(inFlight)) {
      if (write.awaited.remove(member)) {
        write.proceed();
      }
    }
  }

  /**
   * Whether a refused write in the range is being rolled back. Replicas may differ there, although
   * it isn't locked.
   */
  boolean isRollingBack(Range range) {
    return inFlight.stream()
        .anyMatch(each -> each.refusal != Refusal.NONE && each.write.range().overlaps(range));
  }

  /** All writes with smaller numbers have ended. */
  long finished() {
    return inFlight.isEmpty() ? next : inFlight.element().write.number();
  }

  /** The number that the next write gets. */
  long next() {
    return next;
  }

  int size() {
    return inFlight.size();
  }
}
