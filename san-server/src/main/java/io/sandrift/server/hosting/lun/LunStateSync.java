package io.sandrift.server.hosting.lun;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.scsi.unit.SharedUnit;
import io.sandrift.server.scsi.unit.SimpleReservation;
import io.sandrift.server.scsi.unit.UnitChange;
import io.sandrift.server.scsi.unit.UnitChanges.Listener;
import io.sandrift.server.scsi.unit.UnitChanges.Outcome;
import io.sandrift.server.scsi.unit.UnitRules;
import io.sandrift.server.scsi.unit.UnitState;
import io.sandrift.server.scsi.unit.UnitStateCodec;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Synchronizes one logical unit's shared SCSI state, such as its reservations, between this server
 * and the others. The state is stored in ZooKeeper and distributed in two phases: every server
 * first adopts it as pending, and then settles it (puts it into effect).
 *
 * <ul>
 *   <li>A change writes the next state with compare-and-set, runs both phases, and then answers. If
 *       another server wrote first, it distributes that server's state and tries again.
 *   <li>A refresh reads the stored state and runs both phases. A unit that is being opened doesn't
 *       wait for an unresponsive server, if another server has settled that state already.
 * </ul>
 *
 * <p>A refresh is due when this server's membership begins, when another's ends (that server may
 * have died between writing a state and distributing it), and when a state stays pending for long.
 * A state that aborts tasks needs one more step before it is settled: see {@link LoginFence}.
 *
 * <p>One change or refresh runs at a time. All methods and callbacks run on {@code thread}, unless
 * noted.
 *
 * <p>See docs/decisions/0013-one-logical-unit.md.
 */
final class LunStateSync {

  /** The maximum number of queued changes; further ones are answered with BUSY. */
  static final int MAX_WAITING = 64;

  /** Maximum attempts at a change that conflicts with others; then the answer is BUSY. */
  private static final int MAX_ATTEMPTS = 16;

  /** How long another server may keep a state pending before this one settles it. */
  private static final Duration PENDING_TIMEOUT = Duration.ofSeconds(3);

  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  /**
   * How long a unit that is being opened waits for all servers, before it asks whether any server
   * has settled the state already.
   */
  private static final Duration OPENING_DELAY = Duration.ofMillis(300);

  private static final Logger log = LoggerFactory.getLogger(LunStateSync.class);

  private final VolumeId volume;
  private final LunName name;
  private final LunStateStore register;
  private final LunStateBroadcast broadcast;
  private final MembershipLease lease;
  private final Function<VolumeId, Optional<LunStateSync>> openUnits;
  private final Worker thread;
  private final LongSupplier nanoClock;
  private final long timeoutNanos;
  private final SharedUnit unit;
  private final LoginFence fence;
  private final CompletableFuture<Void> known = new CompletableFuture<>();

  private final Deque<Waiting<?>> waiting = new ArrayDeque<>();
  private boolean isWorking;
  private boolean isClosed;
  private boolean needsRefresh;
  private long pendingSinceNanos;

  /** A queued change, and the listener for its result. */
  private record Waiting<R>(UnitChange<R> change, Listener<R> listener) {}

  /**
   * What the agreements of all volumes at this server share.
   *
   * @param openUnits finds the agreement of a volume that is open here
   * @param limit how long a change may take to reach all servers before it is answered with BUSY
   */
  record Context(
      LunStateStore register,
      LunStateBroadcast broadcast,
      MembershipLease lease,
      Function<VolumeId, Optional<LunStateSync>> openUnits,
      Worker thread,
      LongSupplier nanoClock,
      Duration limit) {}

  LunStateSync(VolumeId volume, LunName name, SharedUnit unit, LoginFence fence, Context context) {
    this.volume = volume;
    this.name = name;
    this.unit = unit;
    this.fence = fence;
    this.register = context.register();
    this.broadcast = context.broadcast();
    this.lease = context.lease();
    this.openUnits = context.openUnits();
    this.thread = context.thread();
    this.nanoClock = context.nanoClock();
    this.timeoutNanos = context.limit().toNanos();
  }

  SharedUnit unit() {
    return unit;
  }

  LoginFence fence() {
    return fence;
  }

  /** Completes when the unit's state is known here for the first time. Any thread. */
  CompletableFuture<Void> whenKnown() {
    return known;
  }

  <R> void submit(UnitChange<R> change, Listener<R> listener) {
    if (isClosed || waiting.size() >= MAX_WAITING) {
      listener.done(new Outcome.Busy<>());
      return;
    }
    waiting.add(new Waiting<>(change, listener));
    pump();
  }

  void refresh() {
    needsRefresh = true;
    pump();
  }

  /** Checks for unfinished work; called about once a second. */
  void tick(Predicate<String> isMember) {
    if (unit.isSettled()) {
      pendingSinceNanos = 0;
    } else if (pendingSinceNanos == 0) {
      pendingSinceNanos = nanoClock.getAsLong() | 1;
    } else if (nanoClock.getAsLong() - pendingSinceNanos > PENDING_TIMEOUT.toNanos()) {
      refresh();
    }
    if (lease.current() != 0) {
      unit.latest().reserved().ifPresent(held -> endIfHolderIsGone(held, isMember));
    }
  }

  /**
   * Releases a RESERVE whose holder is gone. The holder's own server can't, if it has restarted and
   * not opened the unit since.
   */
  private void endIfHolderIsGone(SimpleReservation held, Predicate<String> isMember) {
    Runnable end = () -> submit(UnitRules.end(held), outcome -> {});
    UnitState latest = unit.latest();
    if (unit.isHolderGone(held) || !isMember.test(held.server())) {
      end.run();
    } else if (!unit.isHeldHere(held) && unit.isSettledOn(latest.revision())) {
      broadcast.whenClosedAt(
          new ServerId(held.server()),
          volume,
          latest.revision(),
          () -> {
            if (unit.latest().revision() == latest.revision()) {
              end.run();
            }
          });
    }
  }

  void close() {
    isClosed = true;
    failWaiting();
  }

  private void pump() {
    if (isWorking || isClosed || lease.last() == 0) {
      if (!isWorking && lease.last() == 0) {
        failWaiting();
      }
      return;
    }
    if (needsRefresh) {
      isWorking = true;
      needsRefresh = false;
      readAndSettle(deadline())
          .whenCompleteAsync(
              (done, failure) -> {
                isWorking = false;
                if (failure != null && !isClosed) {
                  log.info("Volume '{}': the servers don't agree yet: {}", name, reason(failure));
                  needsRefresh = true;
                  failWaiting();
                  thread.after(RETRY_AFTER, this::pump);
                } else {
                  pump();
                }
              },
              thread)
          .exceptionally(FaultHandler::endOfChain);
      return;
    }
    Waiting<?> next = waiting.poll();
    if (next != null) {
      isWorking = true;
      make(next);
    }
  }

  private void failWaiting() {
    while (!waiting.isEmpty()) {
      waiting.remove().listener().done(new Outcome.Busy<>());
    }
  }

  private <R> void make(Waiting<R> next) {
    long until = deadline();
    CompletableFuture<Void> settled =
        unit.isSettled() ? CompletableFuture.completedFuture(null) : readAndSettle(until);
    settled
        .thenComposeAsync(done -> attempt(next.change(), until, MAX_ATTEMPTS), thread)
        .whenCompleteAsync(
            (outcome, failure) -> {
              isWorking = false;
              if (failure != null) {
                log.info("Volume '{}': a change isn't made: {}", name, reason(failure));
                needsRefresh = true;
              }
              if (isClosed) {
                // A successor settles only what it has read itself: this state may be outdated.
                openNow().refresh();
              }
              next.listener().done(failure == null ? outcome : new Outcome.Busy<>());
              pump();
            },
            thread)
        .exceptionally(FaultHandler::endOfChain);
  }

  private <R> CompletableFuture<Outcome<R>> attempt(
      UnitChange<R> change, long until, int attemptsLeft) {
    if (lease.current() == 0 || attemptsLeft == 0) {
      return CompletableFuture.completedFuture(new Outcome.Busy<>());
    }
    UnitState now = unit.latest();
    if (!unit.isSettledOn(now.revision())) {
      // Another server's change has arrived. If it is a fence, no later change may settle first.
      return readAndSettle(until)
          .thenComposeAsync(done -> attempt(change, until, attemptsLeft - 1), thread);
    }
    UnitChange.Step<R> step = change.from(now);
    if (step.next().isEmpty()) {
      return CompletableFuture.completedFuture(new Outcome.Made<>(step.answer()));
    }
    return write(now, step.next().get(), until)
        .thenComposeAsync(
            isWritten ->
                isWritten
                    ? CompletableFuture.completedFuture(new Outcome.Made<>(step.answer()))
                    : attempt(change, until, attemptsLeft - 1),
            thread);
  }

  /**
   * Writes the state that follows {@code now}, and settles the stored state.
   *
   * @return whether the intended state was written; false if another server wrote first
   */
  private CompletableFuture<Boolean> write(UnitState now, UnitState next, long until) {
    UnitState stamped = next.stamped(ThreadLocalRandom.current().nextLong());
    byte[] content = UnitStateCodec.encode(stamped);
    return register
        .compareAndSet(name, now.revision(), content)
        .handle((isWritten, failure) -> failure == null && isWritten)
        .thenComposeAsync(isWritten -> check(stamped, content, isWritten, until), thread);
  }

  /** A write's outcome is unknown after a connection loss; the stored state shows it. */
  private CompletableFuture<Boolean> check(
      UnitState written, byte[] content, boolean isWritten, long until) {
    return register
        .read(name)
        .thenComposeAsync(
            entry -> {
              if (entry.isEmpty()) {
                throw new LunSyncException("the volume is deleted");
              }
              UnitState found = UnitStateCodec.decode(entry.get().content());
              boolean isOurs =
                  found.revision() == written.revision() && found.stamp() == written.stamp();
              if (isWritten || isOurs) {
                return settle(written, content, entry.get().changedAt(), until)
                    .thenApply(done -> true);
              }
              if (found.revision() < written.revision()) {
                // Neither this write nor another server's took effect: try again.
                return CompletableFuture.completedFuture(false);
              }
              return settle(found, entry.get().content(), entry.get().changedAt(), until)
                  .thenApply(done -> false);
            },
            thread);
  }

  /** Reads the stored state and has all servers adopt it. */
  private CompletableFuture<Void> readAndSettle(long until) {
    long membership = lease.last();
    return register
        .read(name)
        .thenComposeAsync(
            entry -> {
              if (entry.isEmpty()) {
                unit.adopt(UnitState.INITIAL);
                unit.settle(UnitState.INITIAL.revision());
                return CompletableFuture.<Void>completedFuture(null);
              }
              UnitState found = UnitStateCodec.decode(entry.get().content());
              if (!known.isDone()) {
                thread.after(OPENING_DELAY, () -> openEarly(found.revision(), membership));
              }
              boolean isDone = unit.isSettled() && unit.latest().revision() == found.revision();
              return isDone
                  ? CompletableFuture.<Void>completedFuture(null)
                  : settle(found, entry.get().content(), entry.get().changedAt(), until);
            },
            thread)
        .thenRunAsync(
            () -> {
              if (!unit.isSettled()) {
                throw new LunSyncException("a newer state is on its way");
              }
              unit.sureUnder(membership);
              known.complete(null);
            },
            thread);
  }

  /** A server that has settled the revision proves that all have adopted it. */
  private void openEarly(long revision, long membership) {
    if (!known.isDone() && !isClosed) {
      broadcast.whenSettledElsewhere(
          volume,
          revision,
          () -> {
            if (!known.isDone() && unit.settle(revision)) {
              unit.sureUnder(membership);
              known.complete(null);
            }
          });
    }
  }

  /** All servers adopt a stored state, and then settle on it. */
  private CompletableFuture<Void> settle(
      UnitState state, byte[] content, long changedAt, long until) {
    CompletableFuture<Void> quiet =
        CompletableFuture.allOf(unit.adopt(state), openNow().unit.adopt(state))
            .orTimeout(timeoutNanos, TimeUnit.NANOSECONDS);
    // A primary that has lost only ZooKeeper continues the requests that it has admitted,
    // unless it is told.
    Set<ServerId> alsoTo = state.abortsTasks() ? fence.primaries() : Set.of();
    return broadcast
        .adopt(volume, state.revision(), content, alsoTo, changedAt, until)
        .thenCombine(quiet, (told, done) -> told)
        .thenComposeAsync(told -> fenceUnreached(state, told, changedAt, until), thread)
        .thenComposeAsync(
            fenced -> {
              unit.settle(state.revision());
              return broadcast
                  .settle(volume, state.revision(), changedAt, until)
                  .<Void>thenApply(done -> null);
            },
            thread);
  }

  /** Notified servers have ended their tasks; the tasks of all others are fenced at the gates. */
  private CompletableFuture<Void> fenceUnreached(
      UnitState state, LunStateBroadcast.Delivered told, long changedAt, long until) {
    if (!state.abortsTasks()) {
      return CompletableFuture.completedFuture(null);
    }
    return fence
        .revokeExceptAt(told.servers())
        .thenComposeAsync(
            revoked ->
                CompletableFuture.allOf(
                    openNow().fence.fenceRevoked(),
                    broadcast.fence(volume, state.revision(), changedAt, until)),
            thread)
        .orTimeout(timeoutNanos, TimeUnit.NANOSECONDS);
  }

  /**
   * Returns this agreement, or its successor if the unit was closed and opened again during a
   * change. The successor may have read the state before the change, and broadcasts skip this
   * server.
   */
  private LunStateSync openNow() {
    return openUnits.apply(volume).orElse(this);
  }

  private long deadline() {
    return nanoClock.getAsLong() + timeoutNanos;
  }

  private static String reason(Throwable failure) {
    Throwable cause = FaultHandler.unwrapped(failure);
    return cause.getCause() == null ? cause.toString() : cause + " (" + cause.getCause() + ")";
  }
}
