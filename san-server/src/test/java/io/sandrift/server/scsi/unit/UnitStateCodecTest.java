package io.sandrift.server.scsi.unit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.Draws;
import io.sandrift.server.scsi.reservation.Registrant;
import io.sandrift.server.scsi.reservation.Reservation;
import io.sandrift.server.scsi.reservation.ReservationState;
import io.sandrift.server.scsi.reservation.ReservationType;
import io.sandrift.server.scsi.spc.ModeParameters;
import io.sandrift.server.scsi.task.AdditionalSense;
import io.sandrift.server.scsi.task.NexusId;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class UnitStateCodecTest {

  private static final NexusId NEXUS = new NexusId("iqn.one,i,0x000000000001", 1);

  @Test
  void aSavedStateIsLoadedUnchanged() {
    Draws.each(
        200,
        draw -> {
          UnitState state = state(draw);
          assertThat(UnitStateCodec.decode(UnitStateCodec.encode(state))).isEqualTo(state);
        });
  }

  @Test
  void aTruncatedStateIsRefusedAndNotMisread() {
    Draws.each(
        200,
        draw -> {
          UnitState state = state(draw);
          double fraction = draw.aDouble(0, 0.99);
          byte[] saved = UnitStateCodec.encode(state);
          byte[] cut = Arrays.copyOf(saved, (int) (saved.length * fraction));
          assertThatThrownBy(() -> UnitStateCodec.decode(cut))
              .isInstanceOf(IllegalArgumentException.class);
        });
  }

  @Test
  void aNewerFormatIsRefusedWithTheVersionItNeeds() {
    assertThatThrownBy(() -> UnitStateCodec.decode(new byte[] {2, 0, 0}))
        .hasMessageContaining("format version 2");
  }

  private static UnitState state(Draws draw) {
    long number = draw.aLong();
    return new UnitState(
        number,
        ~number,
        reservations(draw),
        maybe(new SimpleReservation(NEXUS, "server-1", -5), draw),
        draw.oneOf(
            ModeParameters.DEFAULT,
            new ModeParameters(false, true, false),
            new ModeParameters(true, false, true)),
        draw.list(0, 5, () -> event(draw)),
        3,
        draw.aBoolean() ? Map.of() : Map.of(NEXUS, Set.of(AdditionalSense.RESERVATIONS_PREEMPTED)));
  }

  private static UnitEvent event(Draws draw) {
    return new UnitEvent(
        draw.aLong(),
        maybe(AdditionalSense.MODE_PARAMETERS_CHANGED, draw),
        Set.copyOf(registrants(4, draw)),
        draw.aBoolean(),
        maybe(NEXUS, draw),
        draw.aBoolean());
  }

  private static List<Registrant> registrants(int most, Draws draw) {
    String letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    return draw.distinct(
        0, most, () -> new Registrant(draw.text(letters, 1, 40), draw.anInt(0, 65_535)));
  }

  private static ReservationState reservations(Draws draw) {
    List<Registrant> all = registrants(12, draw);
    Map<Registrant, Long> keys = new LinkedHashMap<>();
    all.forEach(registrant -> keys.put(registrant, draw.aLong()));
    Optional<Reservation> reservation =
        all.isEmpty() || draw.oneIn(3)
            ? Optional.empty()
            : Optional.of(new Reservation(draw.oneOf(all), draw.oneOf(ReservationType.values())));
    return new ReservationState(draw.anInt(), draw.aBoolean(), keys, reservation);
  }

  private static <T> Optional<T> maybe(T value, Draws draw) {
    return draw.aBoolean() ? Optional.of(value) : Optional.empty();
  }
}
