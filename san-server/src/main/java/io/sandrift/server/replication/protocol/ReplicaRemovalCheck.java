package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the primary's data before another replica of the partition is removed, since that
 * replica may have the only good copy of a block.
 *
 * <p>The primary always stays, so it reads its own replica, snapshots included, and repairs what is
 * damaged. It skips the grains that a resync has just copied undamaged. A block that can't be
 * repaired delays the removal only while a leaving replica can't be asked for it.
 *
 * <p>A drive that loses the writes of both a block and its checksum leaves an old block that still
 * verifies. So the primary then compares each stripe unit's checksums with those of all in-sync
 * replicas. While they differ, no replica is removed.
 *
 * <p>The progress isn't stored: after a restart or a handover, the new primary starts again.
 */
final class ReplicaRemovalCheck {
  private static final int MAX_IN_FLIGHT = 4;

  /** Reading pauses if the removal isn't requested again within this time. */
  private static final long REQUEST_LIFETIME = Duration.ofSeconds(2).toNanos();

  /**
   * Grains that a resync has read count as checked if the removal is requested within this time of
   * its end.
   */
  private static final long MAX_RESYNC_AGE = Duration.ofSeconds(5).toNanos();

  /** After this time without a request, the check starts again. */
  private static final long ABANDON_TIMEOUT = Duration.ofMinutes(1).toNanos();

  private static final long RETRY_INTERVAL = Duration.ofSeconds(2).toNanos();

  private final Replica replica;
  private final PrimaryRole primaryRole;
  private final RangeLocks ranges;
  private final GrainCopier copier;
  private @Nullable Pass pass;

  ReplicaRemovalCheck(
      Replica replica, PrimaryRole primaryRole, RangeLocks ranges, GrainCopier copier) {
    this.replica = replica;
    this.primaryRole = primaryRole;
    this.ranges = ranges;
    this.copier = copier;
  }

  /**
   * Whether the partition may be placed at these servers now. If not, the check continues. When it
   * has passed, it applies the placement itself if that was requested recently.
   */
  boolean allows(List<ServerId> servers) {
    List<ServerId> leaving =
        replica.entry().replicas().stream()
            .filter(server -> !servers.contains(server) && primaryRole.mayHaveOwnData(server))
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

  private @Nullable Pass current() {
    return pass != null
            && replica.now() - pass.orderedAt < ABANDON_TIMEOUT
            && replica.entry().replicas().containsAll(pass.leaving)
        ? pass
        : null;
  }

  boolean isReading() {
    return pass != null && pass.inFlight > 0;
  }

  /**
   * The servers that a removal is waiting for; this server, if its replica can't be read or
   * repaired.
   */
  Set<ServerId> awaited() {
    Pass current = current();
    return current == null ? Set.of() : current.awaited;
  }

  /** Whether a removal is blocked because intact copies differ. */
  boolean hasDifferences() {
    Pass current = current();
    return current != null && !current.differing.isEmpty();
  }

  /** The check for one set of leaving replicas. Grains that it can't decide are retried. */
  private final class Pass {
    private final GrainSet unchecked = replica.store().allocated();
    private GrainSet undecided = new GrainSet();
    private final GrainSet uncompared = replica.store().allocated();

    /** The stripe units that differed, or couldn't be compared, in this attempt. */
    private GrainSet unequal = new GrainSet();

    /**
     * The stripe units that differed when last compared. They block the removal even of an
     * unreachable replica.
     */
    private final GrainSet differing = new GrainSet();

    private final Set<ServerId> unread = new HashSet<>();
    private Set<ServerId> awaited = Set.of();
    private List<ServerId> leaving;
    private List<ServerId> staying;
    private long epoch;
    private long orderedAt;
    private long retryAt = replica.now();
    private int inFlight;

    Pass(List<ServerId> leaving, List<ServerId> staying) {
      this.leaving = leaving;
      this.staying = staying;
      for (SecondaryLink member : primaryRole.membership().members()) {
        if (member.step() == ResyncStep.COMPLETE
            && replica.now() - member.resyncedAt() < MAX_RESYNC_AGE) {
          unchecked.removeAll(member.undamagedGrains);
        }
      }
    }

    /** Returns whether the check has passed. */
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
      proceed();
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
      return inFlight == 0
          && unchecked.isEmpty()
          && (uncompared.isEmpty() || !isAnyLeavingInSync());
    }

    private boolean isOrdered() {
      return pass == this && !primaryRole.isOver() && replica.now() - orderedAt < REQUEST_LIFETIME;
    }

    private void proceed() {
      while (inFlight < MAX_IN_FLIGHT && !unchecked.isEmpty() && isOrdered()) {
        int first = unchecked.next(0);
        int most = replica.environment().longestRun(replica.partition(), replica.self());
        Range run = replica.store().run(first, Math.min(most, unchecked.endOfRun(first) - first));
        set(unchecked, run, false);
        inFlight++;
        replica
            .environment()
            .scheduleCopy(
                replica.partition(),
                replica.self(),
                staying.size(),
                replica.store().grainAt(run.end()) - first,
                endTurn -> check(run, endTurn));
      }
      while (inFlight < MAX_IN_FLIGHT
          && unchecked.isEmpty()
          && !uncompared.isEmpty()
          && isAnyLeavingInSync()
          && isOrdered()) {
        Range unit = replica.store().unitOf(uncompared.next(0));
        set(uncompared, unit, false);
        inFlight++;
        replica
            .environment()
            .scheduleCopy(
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

    /** A difference that has been resolved is gone in the next attempt. */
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
      inFlight--;
      if (!isRoundOver()) {
        proceed();
        return;
      }
      awaited = Set.copyOf(unread);

      retryAt = replica.now() + RETRY_INTERVAL;
      if (isDecided() && isOrdered()) {
        primaryRole.place(epoch, staying);
      }
    }
  }
}
