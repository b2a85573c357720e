package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a replica from being dropped while it may have the only good copy of a block. The primary
 * always stays, so it first reads its own replica, snapshots included, and repairs what is damaged.
 * It skips what a resync has just copied undamaged. A block that stays lost holds the drop up only
 * while a leaving replica can't be asked for it.
 *
 * <p>A drive that drops a block's write and its checksum's leaves an old block that verifies. So
 * the primary then compares each unit's checksums with those of all in-sync replicas. While they
 * differ, no replica is dropped.
 *
 * <p>Nothing is stored: after a restart or a hand-over, the new primary begins anew.
 */
final class DropCheck {
  private static final int AT_ONCE = 4;

  /** Reading pauses if the order isn't repeated within this time. */
  private static final long ORDER_LASTS = Duration.ofSeconds(2).toNanos();

  /** What a resync has read counts if the drop is ordered so soon after its end. */
  private static final long STALE = Duration.ofSeconds(5).toNanos();

  /** After so long without an order, the check begins anew. */
  private static final long ABANDONED = Duration.ofMinutes(1).toNanos();

  private static final long RETRY = Duration.ofSeconds(2).toNanos();

  private final Replica replica;
  private final PrimaryRole primaryRole;
  private final RangeLocks ranges;
  private final GrainCopier copier;
  private @Nullable Pass pass;

  DropCheck(Replica replica, PrimaryRole primaryRole, RangeLocks ranges, GrainCopier copier) {
    this.replica = replica;
    this.primaryRole = primaryRole;
    this.ranges = ranges;
    this.copier = copier;
  }

  /**
   * Whether the partition may be placed at these servers now. If not, the check goes on, and
   * repeats a recent order when it is through.
   */
  boolean allows(List<ServerId> servers) {
    List<ServerId> leaving =
        replica.entry().replicas().stream()
            .filter(server -> !servers.contains(server) && mayHelp(server))
            .toList();
    Pass current = current();
    if (leaving.isEmpty()) {
      pass = current;
      return true;
    }
    if (current == null || !current.leaving.containsAll(leaving)) {
      current = new Pass(leaving, servers);
    }
    pass = current;
    return current.order(servers, leaving);
  }

  /** A replica that has never been in sync has only what the set has given it. */
  private boolean mayHelp(ServerId server) {
    SecondaryLink link = primaryRole.membership().member(server);
    return !replica.environment().hasLeft(server)
        && (link == null || !link.isNew || link.isCounted);
  }

  private @Nullable Pass current() {
    return pass != null
            && replica.now() - pass.orderedAt < ABANDONED
            && replica.entry().replicas().containsAll(pass.leaving)
        ? pass
        : null;
  }

  boolean isReading() {
    return pass != null && pass.underWay > 0;
  }

  /** The servers that hold a drop up; this one, if its replica can't be read or repaired. */
  Set<ServerId> awaited() {
    Pass current = current();
    return current == null ? Set.of() : current.awaited;
  }

  /** Whether a drop is held up because intact copies differ. */
  boolean hasDifferences() {
    Pass current = current();
    return current != null && !current.differing.isEmpty();
  }

  /** The check before these replicas leave. Grains that it can't decide get further rounds. */
  private final class Pass {
    private final GrainSet unchecked = replica.store().allocated();
    private GrainSet undecided = new GrainSet();
    private final GrainSet uncompared = replica.store().allocated();

    /** The units that differed, or couldn't be compared, in this round. */
    private GrainSet unequal = new GrainSet();

    /** Those that differed when they were last compared. They hold even a copy that is away. */
    private final GrainSet differing = new GrainSet();

    private final Set<ServerId> unread = new HashSet<>();
    private Set<ServerId> awaited = Set.of();
    private List<ServerId> leaving;
    private List<ServerId> staying;
    private long epoch;
    private long orderedAt;
    private long retryAt = replica.now();
    private int underWay;

    Pass(List<ServerId> leaving, List<ServerId> staying) {
      this.leaving = leaving;
      this.staying = staying;
      for (SecondaryLink member : primaryRole.membership().members()) {
        if (member.step == SecondaryLink.Step.COMPLETE
            && replica.now() - member.resyncedAt < STALE) {
          unchecked.removeAll(member.soundGrains);
        }
      }
    }

    /** Returns whether the check is through. */
    boolean order(List<ServerId> servers, List<ServerId> others) {
      staying = servers;
      leaving = others;
      epoch = replica.entry().epoch();
      orderedAt = replica.now();
      if (isRoundOver() && orderedAt - retryAt >= 0) {
        unchecked.addAll(undecided);
        undecided = new GrainSet();
        uncompared.addAll(unequal);
        unequal = new GrainSet();

        unread.clear();
      }
      goOn();
      return isRoundOver() && isDecided();
    }

    private boolean isDecided() {
      return undecided.isEmpty()
          && differing.isEmpty()
          && (unequal.isEmpty() || !isAnyLeavingInSync());
    }

    /** A replica that is out of sync differs anyway. */
    private boolean isAnyLeavingInSync() {
      return leaving.stream().anyMatch(replica.entry().inSync()::contains);
    }

    private boolean isRoundOver() {
      return underWay == 0
          && unchecked.isEmpty()
          && (uncompared.isEmpty() || !isAnyLeavingInSync());
    }

    private boolean isOrdered() {
      return pass == this && !primaryRole.isOver() && replica.now() - orderedAt < ORDER_LASTS;
    }

    private void goOn() {
      while (underWay < AT_ONCE && !unchecked.isEmpty() && isOrdered()) {
        int first = unchecked.next(0);
        int most = replica.environment().longestRun(replica.partition(), replica.self());
        Range run = replica.store().run(first, Math.min(most, unchecked.endOfRun(first) - first));
        set(unchecked, run, false);
        underWay++;
        replica
            .environment()
            .inTurn(
                replica.partition(),
                replica.self(),
                staying.size(),
                replica.store().grainAt(run.end()) - first,
                endTurn -> check(run, endTurn));
      }
      while (underWay < AT_ONCE
          && unchecked.isEmpty()
          && !uncompared.isEmpty()
          && isAnyLeavingInSync()
          && isOrdered()) {
        Range unit = replica.store().unitOf(uncompared.next(0));
        set(uncompared, unit, false);
        underWay++;
        replica
            .environment()
            .inTurn(
                replica.partition(),
                replica.self(),
                staying.size(),
                1,
                endTurn ->
                    primaryRole.compare(
                        unit,
                        false,
                        false,
                        answer -> {
                          endTurn.accept(null);
                          compared(unit, answer);
                        }));
      }
    }

    /** A difference that has been resolved is gone in the next round. */
    private void compared(Range unit, Answer answer) {
      if (answer instanceof Answer.Compared found && isAnyLeavingInSync()) {
        set(differing, unit, !found.differences().isEmpty());
        set(unequal, unit, !found.differences().isEmpty());
      } else {
        set(unequal, unit, true);
        if (undecided.isEmpty()) {
          leaving.stream().filter(replica.entry().inSync()::contains).forEach(unread::add);
        }
      }
      ended();
    }

    private void set(GrainSet grains, Range run, boolean isMember) {
      grains.set(
          replica.store().grainAt(run.offset()), replica.store().grainAt(run.end()), isMember);
    }

    private void check(Range run, Consumer<@Nullable Content> endTurn) {
      if (primaryRole.isOver()) {
        endTurn.accept(null);
        return;
      }
      copier.inspect(
          run,
          (isSound, read) -> {
            endTurn.accept(read);
            if (isSound) {
              checked(run, Set.of());
            } else {
              ranges.take(run, this::repair);
            }
          });
    }

    private void repair(RangeLocks.Hold hold) {
      primaryRole.repairAllViews(
          hold.range,
          servers -> {
            ranges.release(hold);
            Set<ServerId> missed = new HashSet<>(servers);
            missed.removeIf(server -> !leaving.contains(server) && !server.equals(replica.self()));
            checked(hold.range, missed);
          });
    }

    private void checked(Range run, Set<ServerId> missed) {
      set(undecided, run, !missed.isEmpty());
      unread.addAll(missed);
      ended();
    }

    private void ended() {
      underWay--;
      if (!isRoundOver()) {
        goOn();
        return;
      }
      awaited = Set.copyOf(unread);

      retryAt = replica.now() + RETRY;
      if (isDecided() && isOrdered()) {
        primaryRole.place(epoch, staying);
      }
    }
  }
}
