package io.sandrift.server.scsi.reservation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.AtLimit;
import io.sandrift.load.Draws;
import io.sandrift.server.scsi.reservation.ReservationOutcome.Accepted;
import io.sandrift.server.scsi.reservation.ReservationRequest.ServiceAction;
import io.sandrift.server.scsi.task.AdditionalSense;
import io.sandrift.server.scsi.task.NexusId;
import io.sandrift.server.scsi.task.SenseData;
import io.sandrift.server.scsi.task.SenseKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the invariants that hold for any requests in any order. */
@Tag("S11")
class ReservationRulesTest {

  private record Step(NexusId nexus, ReservationRequest request) {}

  @Test
  void aReservationAlwaysHasARegisteredHolder() {
    Draws.each(
        500,
        draw -> {
          List<Step> history = history(draw);
          ReservationState state = ReservationState.EMPTY;
          for (Step step : history) {
            state = next(state, step);
            ReservationState now = state;
            now.reservation().ifPresent(held -> assertThat(now.keys()).containsKey(held.holder()));
          }
        });
  }

  @Test
  void theHolderMayDoEverything() {
    Draws.each(
        500,
        draw -> {
          List<Step> history = history(draw);
          ReservationState state = ReservationState.EMPTY;
          for (Step step : history) {
            state = next(state, step);
            if (state.registrant(step.nexus()).map(state::isHeldBy).orElse(false)) {
              assertThat(state.allows(step.nexus(), Access.WRITE)).isTrue();
              assertThat(state.allows(step.nexus(), Access.READ)).isTrue();
            }
          }
        });
  }

  @Test
  void anUnregisteredNexusNeverWritesUnderAReservation() {
    Draws.each(
        500,
        draw -> {
          List<Step> history = history(draw);
          NexusId stranger = new NexusId("iqn.stranger,i,0x000000000000", 1);
          ReservationState state = ReservationState.EMPTY;
          for (Step step : history) {
            state = next(state, step);
            assertThat(state.allows(stranger, Access.WRITE))
                .isEqualTo(state.reservation().isEmpty());
          }
        });
  }

  @Test
  void theGenerationNeverGoesBack() {
    Draws.each(
        500,
        draw -> {
          List<Step> history = history(draw);
          ReservationState state = ReservationState.EMPTY;
          for (Step step : history) {
            int before = state.generation();
            state = next(state, step);
            assertThat(state.generation()).isBetween(before, before + 1);
          }
        });
  }

  @Test
  void aNewKeyReplacesAllThatAHostHadBeforeMultipathWasSwitchedOff() {
    String port = "iqn.a,i,0x000000000001";
    ReservationState state = ReservationState.EMPTY;
    for (int targetPort : List.of(2, 3)) {
      state = next(state, new Step(new NexusId(port, targetPort), register(0, 1)));
    }

    state = next(state, new Step(new NexusId(port, NexusId.COMMON_TARGET_PORT), register(1, 2)));

    assertThat(state.keys().values()).containsExactly(2L, 2L);
  }

  @Test
  @AtLimit("reservation keys per volume")
  void aMoveToANewPortIsRefusedAtTheLimitOfRegistrations() {
    NexusId holder = new NexusId("iqn.holder,i,0x000000000001", 1);
    Map<Registrant, Long> keys = new LinkedHashMap<>(Map.of(Registrant.of(holder), 1L));
    while (keys.size() < ReservationRules.MAX_REGISTRATIONS) {
      keys.put(new Registrant("iqn.host" + keys.size() + ",i,0x000000000001", 1), 2L);
    }
    ReservationState full =
        new ReservationState(
            0,
            false,
            keys,
            Optional.of(new Reservation(Registrant.of(holder), ReservationType.WRITE_EXCLUSIVE)));
    ReservationRequest move =
        new ReservationRequest(
            ServiceAction.REGISTER_AND_MOVE,
            Optional.empty(),
            1,
            3,
            false,
            false,
            List.of(),
            Optional.of(
                new ReservationRequest.Move(new Registrant("iqn.new,i,0x000000000001", 1), false)));

    assertThat(ReservationRules.apply(full, holder, move))
        .isEqualTo(
            new ReservationOutcome.Refused(
                SenseData.of(
                    SenseKey.ILLEGAL_REQUEST,
                    AdditionalSense.INSUFFICIENT_REGISTRATION_RESOURCES)));
  }

  private static ReservationRequest register(long key, long newKey) {
    return new ReservationRequest(
        ServiceAction.REGISTER,
        Optional.empty(),
        key,
        newKey,
        false,
        false,
        List.of(),
        Optional.empty());
  }

  private static ReservationState next(ReservationState state, Step step) {
    ReservationOutcome outcome = ReservationRules.apply(state, step.nexus(), step.request());
    return outcome instanceof Accepted accepted ? accepted.state() : state;
  }

  private static List<Step> history(Draws draw) {
    return draw.list(0, 40, () -> new Step(nexus(draw), request(draw)));
  }

  private static NexusId nexus(Draws draw) {
    return new NexusId("iqn." + draw.oneOf("a", "b", "c") + ",i,0x000000000001", draw.oneOf(1, 2));
  }

  private static ReservationRequest request(Draws draw) {
    return new ReservationRequest(
        draw.oneOf(ServiceAction.values()),
        Optional.of(draw.oneOf(ReservationType.values())),
        draw.oneOf(0L, 1L, 2L),
        draw.oneOf(0L, 1L, 2L),
        false,
        draw.aBoolean(),
        List.of(),
        Optional.of(new ReservationRequest.Move(Registrant.of(nexus(draw)), draw.aBoolean())));
  }
}
