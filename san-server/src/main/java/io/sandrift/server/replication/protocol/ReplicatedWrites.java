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

    private boolean isHere;
    private boolean isRefused;
    private boolean isRollingBack;
    private boolean isRolledBack;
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
      if (!member.isCounted || member.isLost || !whenFull.refuses(false)) {
        return false;
      }
      isRefused = true;
      return true;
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
      if (awaited.isEmpty() && !isHere && !isRefused) {
        writeHere();
      }
      if (!awaited.isEmpty() || (isHere && written == null)) {
        return;
      }
      if (isRefused && !isRolledBack) {
        rollBack();
      } else if (inFlight.remove(this)) {
        then.accept(isRefused ? ReplicaStorage.Written.FULL : Objects.requireNonNull(written));
      }
    }

    /**
     * Rolls back a refused write. It counts as unfinished meanwhile, so that a takeover would
     * resync its range.
     */
    private void rollBack() {
      if (isRollingBack) {
        return;
      }
      isRollingBack = true;
      abandon(SafetyRule.REFUSED_RECORDS_ARE_REVOKED, this::rollBackAtMembers);
    }

    private void rollBackAtMembers() {
      if (isOver) {
        return;
      }
      List<SecondaryLink> counted = members.stream().filter(member -> member.isCounted).toList();
      whenFull.rollBack(
          counted,
          () -> {
            isRolledBack = true;
            counted.stream()
                .filter(member -> member.isLost && !member.isClosed())
                .forEach(awaited::add);
            proceed();
          });
    }

    private void writeHere() {
      isHere = true;
      Content content = prepared != null ? prepared : prepare();
      prepared = null;
      replica
          .copy()
          .write(
              write.range(),
              content,
              result -> {
                noteLogged(content.isDurable());
                written = result;
                isRefused |= result == ReplicaStorage.Written.FULL && whenFull.refuses(true);
                proceed();
              });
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
    for (SecondaryLink member : members) {
      boolean isOpen = member.step != SecondaryLink.Step.OPENING && !member.isLost;
      if (member.isCatchingUp() && member.backlog.isStalled() && !content.isEmpty()) {
        if (replica.rules().has(SafetyRule.WRITES_THAT_A_RESYNC_MISSES_ARE_COPIED)) {
          member.backlog.add(range);
        }
      } else if (isOpen || member.isCounted) {
        write.awaited.add(member);
      }
    }
    if (!replica.rules().has(SafetyRule.THE_PRIMARY_WRITES_LAST)) {
      write.writeHere();
    }
    if (mayPrepare(write)) {
      // The record or the marks are then synced beside the members', instead of after them.
      write.prepared = write.prepare();
    }
    for (SecondaryLink member : new ArrayList<>(write.awaited)) {
      if (member.step != SecondaryLink.Step.OPENING && !member.isLost) {
        write.sendTo(member);
      }
    }
    write.proceed();
  }

  /** Not while a link opens: a resumed primary would take its own mark for a difference. */
  private static boolean mayPrepare(InFlightWrite write) {
    for (SecondaryLink member : write.awaited) {
      if (member.step == SecondaryLink.Step.OPENING) {
        return false;
      }
    }
    return !write.awaited.isEmpty() && !write.isHere;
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
    return inFlight.stream().anyMatch(each -> each.isRefused && each.write.range().overlaps(range));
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
