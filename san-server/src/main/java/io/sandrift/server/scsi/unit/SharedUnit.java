package io.sandrift.server.scsi.unit;

import io.sandrift.server.scsi.reservation.Access;
import io.sandrift.server.scsi.spc.ModeParameters;
import io.sandrift.server.scsi.task.NexusId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * One server's copy of the SCSI state that all servers of a logical unit share, such as its
 * reservations. It decides whether a command may begin. Any thread may call.
 *
 * <p>A change reaches a server in two steps, so that one server never admits a command that another
 * server's state excludes:
 *
 * <pre>
 *   settled on r ──takeOver(r+1)──▶ r and r+1 pending ──settle(r+1)──▶ settled on r+1
 *                                   a command has to be allowed by both
 *   unknown ─────takeOver(r)─────▶ BUSY, as earlier states are unknown ──settle(r)──▶ settled on r
 * </pre>
 *
 * No server settles a change before all servers have adopted it, so any two servers always enforce
 * a common state. A command that one of the pending states refuses and another allows is BUSY.
 *
 * <p>If the latest state has neither a registration nor a RESERVE, a verdict takes one volatile
 * read. That holds even while this server can't be sure that its copy is current, because it may be
 * cut off from the others. A unit with a registration or a RESERVE is BUSY in that case: see {@link
 * Verdict#UNSURE}.
 *
 * <p>See docs/decisions/0013-one-logical-unit.md.
 */
public final class SharedUnit {

  /** With more pending changes than this, the unit is BUSY until the last of them is settled. */
  static final int MAX_PENDING = 8;

  /** Whether a command may begin. */
  public enum Verdict {
    ALLOWED,
    /** Status RESERVATION CONFLICT. */
    CONFLICT,
    /**
     * Status BUSY: a change is in progress, or this server doesn't know whether its copy is
     * current.
     */
    UNSURE
  }

  /** This server's nexuses of the unit. */
  public interface Nexuses {
    /**
     * Notifies the nexuses affected by the event, and ends their tasks.
     *
     * @return completes when none of these tasks' I/O is in flight
     */
    CompletableFuture<Void> deliver(UnitEvent event);

    /** Gives the nexuses that are logged in here the unit attentions that a state has saved. */
    void deliverSaved(UnitState state);

    /** Whether a nexus is logged in here. */
    boolean isHere(NexusId nexus);
  }

  /** All that a command's verdict depends on. */
  private record View(
      List<UnitState> states,
      boolean isKnown,
      boolean grants,
      boolean isOpen,
      boolean mayHaveHadOtherMode) {

    static View of(List<UnitState> states, boolean isKnown) {
      boolean grants = states.stream().anyMatch(UnitState::grants);
      return new View(
          List.copyOf(states),
          isKnown,
          grants,
          isKnown && states.size() == 1 && !grants,
          states.stream().anyMatch(UnitState::mayHaveHadOtherMode));
    }

    UnitState latest() {
      return states.get(states.size() - 1);
    }
  }

  private static final Nexuses NOBODY =
      new Nexuses() {
        @Override
        public CompletableFuture<Void> deliver(UnitEvent event) {
          return CompletableFuture.completedFuture(null);
        }

        @Override
        public void deliverSaved(UnitState state) {}

        @Override
        public boolean isHere(NexusId nexus) {
          return false;
        }
      };

  private final String server;
  private final long process;
  private final UnitChanges changes;
  private final LongSupplier lease;
  private volatile View view = View.of(List.of(UnitState.INITIAL), false);
  private volatile Nexuses nexuses = NOBODY;
  // The lease under which the copy is known to be current; see sureUnder.
  private volatile long refreshedUnder;

  // The rest is guarded by this.
  private boolean hasAny;
  private CompletableFuture<Void> quiet = CompletableFuture.completedFuture(null);

  /**
   * @param server this server's name
   * @param process distinguishes this run of the server from its earlier runs
   * @param changes makes changes of this unit
   * @param lease returns the number of the current membership, under which this server is notified
   *     of every change; 0 if it may have none. Must be cheap: each command calls it while the unit
   *     has a registration or a RESERVE
   */
  public SharedUnit(String server, long process, UnitChanges changes, LongSupplier lease) {
    this.server = server;
    this.process = process;
    this.changes = changes;
    this.lease = lease;
  }

  /** Sets the receiver of events. Call before the first command. */
  public void deliverTo(Nexuses listener) {
    nexuses = listener;
  }

  // ---- Queries for commands.

  /** Whether a nexus may begin to do what {@code access} describes. */
  public Verdict verdict(NexusId nexus, Access access) {
    View now = view;
    return now.isOpen() ? Verdict.ALLOWED : verdict(now, nexus, access);
  }

  private Verdict verdict(View now, NexusId nexus, Access access) {
    if (access == Access.ALWAYS || access == Access.OWN_RULES) {
      return Verdict.ALLOWED;
    }
    if (!now.isKnown() || (now.grants() && !isSure())) {
      return Verdict.UNSURE;
    }
    int refusals = 0;
    for (UnitState state : now.states()) {
      if (!state.allows(nexus, access)) {
        refusals++;
      }
    }
    if (refusals == 0) {
      return Verdict.ALLOWED;
    }
    return refusals == now.states().size() ? Verdict.CONFLICT : Verdict.UNSURE;
  }

  /**
   * Returns the state that PERSISTENT RESERVE IN reports to a nexus; empty for status BUSY.
   *
   * <p>While a change is pending, that is the state before it. The change may wait for a dead
   * server for many seconds, and is not complete before it is settled here. The new state must not
   * show early, because hosts take a missing key for a completed fence. Only a nexus that the
   * change has notified already waits for it.
   */
  public Optional<UnitState> reportedTo(NexusId nexus) {
    View now = view;
    if (!now.isKnown() || !isSure()) {
      return Optional.empty();
    }
    UnitState settled = now.states().get(0);
    boolean isNotified =
        !settled.reservations().equals(now.latest().reservations())
            && now.latest().eventsAfter(settled.revision()).stream()
                .anyMatch(event -> event.tells(nexus));
    return isNotified ? Optional.empty() : Optional.of(settled);
  }

  /** The mode parameters in force. */
  public ModeParameters mode() {
    return view.latest().mode();
  }

  /** Whether hosts may have read other mode parameters than those in force. */
  public boolean mayHaveHadOtherMode() {
    return view.mayHaveHadOtherMode();
  }

  /** Returns the reservation that a RESERVE from a nexus on this server would create. */
  public SimpleReservation simpleReservation(NexusId nexus) {
    return new SimpleReservation(nexus, server, process);
  }

  /** Whether a RESERVE reservation was made at this server. */
  public boolean isHeldHere(SimpleReservation held) {
    return held.server().equals(server);
  }

  /** Whether a RESERVE reservation is held by a nexus that was logged in here and has left. */
  public boolean isHolderGone(SimpleReservation held) {
    return isHeldHere(held) && (held.process() != process || !nexuses.isHere(held.nexus()));
  }

  /** Makes a change on all servers; see {@link UnitChanges#submit}. */
  public <R> void change(UnitChange<R> change, UnitChanges.Listener<R> listener) {
    changes.submit(this, change, listener);
  }

  // ---- Steps of the agreement between the servers.

  /** The newest state that this server has received. */
  public UnitState latest() {
    return view.latest();
  }

  /** Whether this server has exactly one state in force. */
  public boolean isSettled() {
    View now = view;
    return now.isKnown() && now.states().size() == 1;
  }

  /** Whether this server knows that all servers have adopted that revision. */
  public boolean isSettledOn(long revision) {
    View now = view;
    return now.isKnown() && now.states().get(0).revision() == revision;
  }

  /**
   * Adopts a newer state. From now on, no command begins that this state refuses, and its events
   * reach this server's nexuses. An older state is ignored.
   *
   * @return completes when the tasks that the events aborted have no I/O in flight
   */
  public synchronized CompletableFuture<Void> adopt(UnitState next) {
    UnitState before = view.latest();
    if (hasAny && next.revision() <= before.revision()) {
      return quiet;
    }
    List<UnitState> states = new ArrayList<>();
    boolean isKnown = hasAny && view.isKnown();
    if (hasAny) {
      states.addAll(view.states());
    }
    states.add(next);
    if (states.size() > MAX_PENDING) {
      states = List.of(next);
      isKnown = false;
    }
    view = View.of(states, isKnown);
    if (hasAny) {
      List<CompletableFuture<Void>> ending = new ArrayList<>();
      ending.add(quiet);
      for (UnitEvent event : next.eventsAfter(before.revision())) {
        ending.add(nexuses.deliver(event));
      }
      quiet = CompletableFuture.allOf(ending.toArray(CompletableFuture[]::new));
    }
    hasAny = true;
    if (!next.owed().isEmpty() || next.reserved().isPresent()) {
      nexuses.deliverSaved(next);
    }
    return quiet;
  }

  /**
   * Discards the states before {@code revision}, once all servers have adopted that revision.
   *
   * @return whether it is settled now; false if this server hasn't received the revision
   */
  public synchronized boolean settle(long revision) {
    List<UnitState> states = view.states();
    for (int i = 0; hasAny && i < states.size(); i++) {
      if (states.get(i).revision() == revision) {
        view = View.of(states.subList(i, states.size()), true);
        return true;
      }
    }
    return view.isKnown() && states.get(0).revision() >= revision;
  }

  /**
   * Records that the copy was read and settled after the membership with this number began. The
   * copy is current for as long as that membership lasts.
   */
  public void sureUnder(long membership) {
    refreshedUnder = membership;
  }

  private boolean isSure() {
    long now = lease.getAsLong();
    return now != 0 && now == refreshedUnder;
  }
}
