package io.sandrift.server.scsi.unit;

import io.sandrift.load.Longest;
import io.sandrift.server.scsi.reservation.Registrant;
import io.sandrift.server.scsi.reservation.ReservationRules;
import io.sandrift.server.scsi.reservation.ReservationState;
import io.sandrift.server.scsi.spc.ModeParameters;
import io.sandrift.server.scsi.task.AdditionalSense;
import io.sandrift.server.scsi.task.NexusId;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Builds the largest {@link UnitState}: every list is full, and has the longest names. */
public final class FullUnitState {

  private FullUnitState() {}

  public static UnitState create() {
    Map<Registrant, Long> keys = new LinkedHashMap<>();
    for (int i = 0; i < ReservationRules.MAX_REGISTRATIONS; i++) {
      keys.put(new Registrant(nexus(i).initiatorPort(), 2), i + 1L);
    }
    Set<Registrant> told =
        keys.keySet().stream()
            .limit(UnitState.MAX_NAMED / UnitState.MAX_EVENTS)
            .collect(Collectors.toSet());
    List<UnitEvent> events =
        IntStream.range(0, UnitState.MAX_EVENTS)
            .mapToObj(
                i -> new UnitEvent(i, Optional.empty(), told, true, Optional.of(nexus(i)), true))
            .toList();
    UnitState state =
        UnitState.INITIAL.with(
            new ReservationState(1, true, keys, Optional.empty()),
            Optional.empty(),
            ModeParameters.DEFAULT,
            events);
    for (int i = 0; i < UnitState.MAX_SAVED_NEXUSES; i++) {
      state = state.saving(nexus(i), EnumSet.allOf(AdditionalSense.class));
    }
    return state;
  }

  private static NexusId nexus(int number) {
    return new NexusId(Longest.initiator(number) + ",i,0x00023d000001", 2);
  }
}
