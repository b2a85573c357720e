package io.sandrift.server.scsi.unit;

import io.sandrift.server.scsi.reservation.Registrant;
import io.sandrift.server.scsi.reservation.ReservationOutcome;
import io.sandrift.server.scsi.reservation.ReservationOutcome.Accepted;
import io.sandrift.server.scsi.reservation.ReservationOutcome.Notice;
import io.sandrift.server.scsi.reservation.ReservationRequest;
import io.sandrift.server.scsi.reservation.ReservationRules;
import io.sandrift.server.scsi.reservation.ReservationState;
import io.sandrift.server.scsi.spc.ModePages;
import io.sandrift.server.scsi.spc.ModeParameters;
import io.sandrift.server.scsi.task.AdditionalSense;
import io.sandrift.server.scsi.task.NexusId;
import io.sandrift.server.scsi.unit.UnitChange.Step;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The state transitions of a logical unit's shared SCSI state, for reservations, resets, MODE
 * SELECT and saved unit attentions. All are pure functions.
 */
public final class UnitRules {

  /**
   * The unit attentions that are saved for a nexus's next login, if it logs out while they are
   * pending.
   */
  private static final Set<AdditionalSense> OUTLIVE_A_LOGOUT =
      EnumSet.of(
          AdditionalSense.MODE_PARAMETERS_CHANGED,
          AdditionalSense.RESERVATIONS_PREEMPTED,
          AdditionalSense.RESERVATIONS_RELEASED,
          AdditionalSense.REGISTRATIONS_PREEMPTED,
          AdditionalSense.CAPACITY_DATA_HAS_CHANGED);

  /** Tells a host that its RESERVE has ended without a RELEASE. Hosts expect that after a reset. */
  public static final AdditionalSense RESERVE_LOST =
      AdditionalSense.POWER_ON_RESET_OR_BUS_DEVICE_RESET_OCCURRED;

  private UnitRules() {}

  /** PERSISTENT RESERVE OUT; it conflicts while any nexus has RESERVEd the unit. */
  public static UnitChange<ReservationOutcome> persistentReserve(
      NexusId by, ReservationRequest request) {
    return now -> {
      if (now.reserved().isPresent()) {
        return Step.unchanged(new ReservationOutcome.Conflict());
      }
      ReservationOutcome outcome = ReservationRules.apply(now.reservations(), by, request);
      if (!(outcome instanceof Accepted accepted)
          || (accepted.state().equals(now.reservations()) && accepted.aborted().isEmpty())) {
        return Step.unchanged(outcome);
      }
      return Step.to(
          now.with(accepted.state(), now.reserved(), now.mode(), events(now, by, accepted)),
          outcome);
    };
  }

  /**
   * Returns one event for each kind of notice, and one for the registrants whose tasks are aborted.
   */
  private static List<UnitEvent> events(UnitState now, NexusId by, Accepted accepted) {
    Map<AdditionalSense, Set<Registrant>> told = new LinkedHashMap<>();
    for (Notice notice : accepted.notices()) {
      told.computeIfAbsent(notice.what(), what -> new LinkedHashSet<>()).add(notice.to());
    }
    List<UnitEvent> events = new ArrayList<>();
    long revision = now.revision() + 1;
    told.forEach(
        (what, to) ->
            events.add(
                new UnitEvent(revision, Optional.of(what), to, false, Optional.of(by), false)));
    if (!accepted.aborted().isEmpty()) {
      events.add(
          new UnitEvent(
              revision, Optional.empty(), accepted.aborted(), true, Optional.of(by), false));
    }
    return events;
  }

  /**
   * RESERVE (SPC-2): true if the nexus holds the unit now; false for RESERVATION CONFLICT. Any
   * registered key also causes a conflict (SPC-4, CRH = 0).
   */
  public static UnitChange<Boolean> reserve(SimpleReservation wanted) {
    return now -> {
      Optional<SimpleReservation> current = now.reserved();
      boolean isAnothers = current.isPresent() && !current.get().nexus().equals(wanted.nexus());
      if (!now.reservations().keys().isEmpty() || isAnothers) {
        return Step.unchanged(false);
      }
      return current.equals(Optional.of(wanted))
          ? Step.unchanged(true)
          : Step.to(with(now, Optional.of(wanted)), true);
    };
  }

  /**
   * RELEASE: true for GOOD, even if the nexus holds no reservation; false for RESERVATION CONFLICT.
   */
  public static UnitChange<Boolean> release(NexusId nexus) {
    return now -> {
      if (!now.reservations().keys().isEmpty()) {
        return Step.unchanged(false);
      }
      return now.reserved().filter(held -> held.nexus().equals(nexus)).isPresent()
          ? Step.to(with(now, Optional.empty()), true)
          : Step.unchanged(true);
    };
  }

  /** Removes the registrations of some initiator ports, as if each had unregistered. */
  public static UnitChange<Boolean> unregister(Predicate<String> isInitiatorPort) {
    return now -> {
      ReservationState left = now.reservations().without(isInitiatorPort);
      return left.equals(now.reservations())
          ? Step.unchanged(false)
          : Step.to(now.with(left, now.reserved(), now.mode(), List.of()), true);
    };
  }

  /**
   * Releases the RESERVE reservation of a nexus, after the nexus or its server was lost. The same
   * change saves a unit attention, so the holder is told before another host is admitted.
   */
  public static UnitChange<Boolean> end(SimpleReservation lost) {
    return now ->
        now.reserved().equals(Optional.of(lost))
            ? Step.to(with(now, Optional.empty()).saving(lost.nexus(), Set.of(RESERVE_LOST)), true)
            : Step.unchanged(false);
  }

  /**
   * A reset (SAM-5 clause 6.3.3): RESERVE's reservation ends and the mode parameters but WCE return
   * to their defaults; persistent reservations stay. All tasks are aborted, except those of {@code
   * by}, which aborts its own. Every nexus gets a unit attention, including {@code by}.
   */
  public static UnitChange<Boolean> reset(NexusId by) {
    return now -> {
      UnitEvent event =
          new UnitEvent(
              now.revision() + 1,
              Optional.of(AdditionalSense.POWER_ON_RESET_OR_BUS_DEVICE_RESET_OCCURRED),
              Set.of(),
              true,
              Optional.of(by),
              true);
      UnitState next =
          now.with(now.reservations(), Optional.empty(), now.mode().afterReset(), List.of(event));
      // The holder's session may be moved before it has sent another command.
      return Step.to(
          now.reserved()
              .map(SimpleReservation::nexus)
              .filter(holder -> !holder.equals(by))
              .map(holder -> next.saving(holder, Set.of(RESERVE_LOST)))
              .orElse(next),
          true);
    };
  }

  /** MODE SELECT: if it changes anything, all other nexuses are told. */
  public static UnitChange<ModePages.Result> select(
      NexusId by, Function<ModeParameters, ModePages.Result> selection) {
    return now -> {
      ModePages.Result result = selection.apply(now.mode());
      if (!(result instanceof ModePages.Result.Selected selected)
          || selected.parameters().equals(now.mode())) {
        return Step.unchanged(result);
      }
      UnitEvent event =
          new UnitEvent(
              now.revision() + 1,
              Optional.of(AdditionalSense.MODE_PARAMETERS_CHANGED),
              Set.of(),
              false,
              Optional.of(by),
              false);
      return Step.to(
          now.with(now.reservations(), now.reserved(), selected.parameters(), List.of(event)),
          result);
    };
  }

  /**
   * Saves the pending unit attentions of a nexus that has left, for its next login at any server.
   */
  public static UnitChange<Boolean> saveAttentions(NexusId nexus, Set<AdditionalSense> unreported) {
    return now -> {
      Set<AdditionalSense> kept = EnumSet.noneOf(AdditionalSense.class);
      kept.addAll(unreported);
      kept.retainAll(OUTLIVE_A_LOGOUT);
      return now.owed().getOrDefault(nexus, Set.of()).containsAll(kept)
          ? Step.unchanged(false)
          : Step.to(now.withSavedAttentions(now.owed()).saving(nexus, kept), true);
    };
  }

  /** Whether {@link #saveAttentions} would save any of these attentions. */
  public static boolean hasAttentionsToSave(Set<AdditionalSense> unreported) {
    return unreported.stream().anyMatch(OUTLIVE_A_LOGOUT::contains);
  }

  /** Removes saved unit attentions that a nexus has reported to its host. */
  public static UnitChange<Boolean> clearSavedAttentions(
      NexusId nexus, Set<AdditionalSense> reported) {
    return now -> {
      Map<NexusId, Set<AdditionalSense>> owed = new LinkedHashMap<>();
      now.owed()
          .forEach(
              (earlier, attentions) -> {
                Set<AdditionalSense> left = EnumSet.noneOf(AdditionalSense.class);
                left.addAll(attentions);
                if (nexus.continues(earlier)) {
                  left.removeAll(reported);
                }
                if (!left.isEmpty()) {
                  owed.put(earlier, left);
                }
              });
      return owed.equals(now.owed())
          ? Step.unchanged(false)
          : Step.to(now.withSavedAttentions(owed), true);
    };
  }

  private static UnitState with(UnitState now, Optional<SimpleReservation> reserved) {
    return now.with(now.reservations(), reserved, now.mode(), List.of());
  }
}
