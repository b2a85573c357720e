package io.sandrift.server.scsi.unit;

import io.sandrift.server.scsi.reservation.Registrant;
import io.sandrift.server.scsi.task.AdditionalSense;
import io.sandrift.server.scsi.task.NexusId;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * A unit attention or an abort of tasks that a change of a logical unit's state causes for some
 * nexuses, wherever they are logged in.
 *
 * @param revision the revision that caused the event
 * @param attention the unit attention to establish, if any
 * @param to the affected registrants; empty for every nexus
 * @param aborts whether their tasks are aborted
 * @param by the nexus that caused the event, whose own tasks continue; empty if no nexus did
 * @param tellsBy whether {@code by} gets the unit attention too
 */
public record UnitEvent(
    long revision,
    Optional<AdditionalSense> attention,
    Set<Registrant> to,
    boolean aborts,
    Optional<NexusId> by,
    boolean tellsBy) {

  public UnitEvent {
    to = Collections.unmodifiableSet(new LinkedHashSet<>(to));
  }

  /**
   * Returns the event for a server that has missed events, whose nexuses can't rely on any earlier
   * state.
   */
  static UnitEvent missed(long revision) {
    return new UnitEvent(
        revision,
        Optional.of(AdditionalSense.POWER_ON_RESET_OR_BUS_DEVICE_RESET_OCCURRED),
        Set.of(),
        true,
        Optional.empty(),
        true);
  }

  /** Whether the nexus gets {@link #attention}. */
  public boolean tells(NexusId nexus) {
    return attention.isPresent() && concerns(nexus) && (tellsBy || !isBy(nexus));
  }

  /** Whether the nexus's tasks end. */
  public boolean abortsTasksOf(NexusId nexus) {
    return aborts && concerns(nexus) && !isBy(nexus);
  }

  private boolean concerns(NexusId nexus) {
    return to.isEmpty() || to.stream().anyMatch(registrant -> registrant.covers(nexus));
  }

  private boolean isBy(NexusId nexus) {
    return by.isPresent() && by.get().equals(nexus);
  }
}
