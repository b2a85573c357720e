package io.sandrift.server.scsi.unit;

import io.sandrift.server.scsi.reservation.Access;
import io.sandrift.server.scsi.reservation.ReservationState;
import io.sandrift.server.scsi.spc.ModeParameters;
import io.sandrift.server.scsi.task.AdditionalSense;
import io.sandrift.server.scsi.task.NexusId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The SCSI state that all servers of a logical unit share: its reservations, mode parameters and
 * saved unit attentions. Immutable, so any thread can read it.
 *
 * @param revision counts the changes; 0 is the state of a unit that was never changed
 * @param stamp distinguishes competing changes that were meant to become the same revision
 * @param reserved RESERVE's reservation, which excludes registrations
 * @param events recent events, oldest first; bounded, see {@link #eventsAfter}
 * @param completeAfter {@code events} has all events of the revisions after this revision
 * @param owed pending attentions of nexuses that have left, saved for their next login at any
 *     server; bounded, the oldest are dropped first
 */
public record UnitState(
    long revision,
    long stamp,
    ReservationState reservations,
    Optional<SimpleReservation> reserved,
    ModeParameters mode,
    List<UnitEvent> events,
    long completeAfter,
    Map<NexusId, Set<AdditionalSense>> owed) {

  /** The most events that are kept for servers that lag behind. */
  static final int MAX_EVENTS = 64;

  /**
   * The most registrants that the kept events name in all. This bounds the saved state's length.
   */
  static final int MAX_NAMED = 1536;

  /** The most departed nexuses for which attentions are saved. */
  static final int MAX_SAVED_NEXUSES = 64;

  /** The state before any change. */
  public static final UnitState INITIAL =
      new UnitState(
          0,
          0,
          ReservationState.EMPTY,
          Optional.empty(),
          ModeParameters.DEFAULT,
          List.of(),
          0,
          Map.of());

  public UnitState {
    events = List.copyOf(events);
    owed = Collections.unmodifiableMap(new LinkedHashMap<>(owed));
  }

  /** Whether a nexus may do what {@code access} describes. */
  public boolean allows(NexusId nexus, Access access) {
    if (reserved.isPresent()
        && access.isRefusedByReserve()
        && !reserved.get().nexus().equals(nexus)) {
      return false;
    }
    return reservations.allows(nexus, access);
  }

  /**
   * Whether the state has a registration or a RESERVE. If so, commands need the state to be
   * current.
   */
  public boolean grants() {
    return !reservations.keys().isEmpty() || reserved.isPresent();
  }

  /** Whether a MODE SELECT has ever changed the parameters, or may have in a discarded event. */
  boolean mayHaveHadOtherMode() {
    Optional<AdditionalSense> changed = Optional.of(AdditionalSense.MODE_PARAMETERS_CHANGED);
    return completeAfter > 0
        || events.stream().anyMatch(event -> event.attention().equals(changed));
  }

  /** Returns a new set with the unit attentions that are saved for a nexus. */
  public Set<AdditionalSense> savedAttentionsOf(NexusId nexus) {
    Set<AdditionalSense> all = EnumSet.noneOf(AdditionalSense.class);
    owed.forEach(
        (earlier, attentions) -> {
          if (nexus.continues(earlier)) {
            all.addAll(attentions);
          }
        });
    return all;
  }

  /** Whether the change that made this state aborts any tasks. */
  public boolean abortsTasks() {
    return events.stream().anyMatch(event -> event.revision() == revision && event.aborts());
  }

  /**
   * Returns the events after revision {@code seen}. If some are no longer kept, returns a single
   * reset event instead.
   */
  List<UnitEvent> eventsAfter(long seen) {
    if (seen < completeAfter) {
      return List.of(UnitEvent.missed(revision));
    }
    return events.stream().filter(event -> event.revision() > seen).toList();
  }

  /** The next state, with other reservations. */
  UnitState with(
      ReservationState newReservations,
      Optional<SimpleReservation> newReserved,
      ModeParameters newMode,
      List<UnitEvent> newEvents) {
    List<UnitEvent> all = new ArrayList<>(events);
    all.addAll(newEvents);
    long complete = completeAfter;
    int named = all.stream().mapToInt(event -> event.to().size()).sum();
    while (all.size() > MAX_EVENTS || named > MAX_NAMED) {
      UnitEvent oldest = all.remove(0);
      named -= oldest.to().size();
      complete = Math.max(complete, oldest.revision());
    }
    return new UnitState(
        revision + 1, 0, newReservations, newReserved, newMode, all, complete, owed);
  }

  /** The next state, with other saved unit attentions. */
  UnitState withSavedAttentions(Map<NexusId, Set<AdditionalSense>> newSaved) {
    return new UnitState(
        revision + 1, 0, reservations, reserved, mode, events, completeAfter, newSaved);
  }

  /** The same revision, with more attentions saved for a nexus. */
  UnitState saving(NexusId nexus, Set<AdditionalSense> attentions) {
    Set<AdditionalSense> all = EnumSet.copyOf(attentions);
    all.addAll(owed.getOrDefault(nexus, Set.of()));
    Map<NexusId, Set<AdditionalSense>> more = new LinkedHashMap<>(owed);
    more.put(nexus, all);
    if (more.size() > MAX_SAVED_NEXUSES) {
      more.remove(more.keySet().iterator().next());
    }
    return new UnitState(
        revision, stamp, reservations, reserved, mode, events, completeAfter, more);
  }

  /** Returns a copy with a writer's stamp. */
  public UnitState stamped(long newStamp) {
    return new UnitState(
        revision, newStamp, reservations, reserved, mode, events, completeAfter, owed);
  }
}
