package io.sandrift.server.scsi.reservation;

import io.sandrift.server.scsi.task.NexusId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The persistent reservation state of a logical unit. Immutable, so any thread can read it.
 *
 * @param generation PRGENERATION: counts the changes of registrations, modulo 2^32
 * @param persistsThroughPowerLoss whether the last registration set APTPL; it is only reported,
 *     because registrations are always kept
 * @param keys each registrant's key, in the order in which they registered
 */
public record ReservationState(
    int generation,
    boolean persistsThroughPowerLoss,
    Map<Registrant, Long> keys,
    Optional<Reservation> reservation) {

  /** The state without registrations. */
  public static final ReservationState EMPTY =
      new ReservationState(0, false, Map.of(), Optional.empty());

  public ReservationState {
    keys = Collections.unmodifiableMap(new LinkedHashMap<>(keys));
    if (reservation.isPresent() && !keys.containsKey(reservation.get().holder())) {
      throw new IllegalArgumentException(
          "holder " + reservation.get().holder() + " is not registered");
    }
  }

  /**
   * Returns the registration that covers a nexus: the one for its own target port, else the one for
   * all ports, else one from before a {@linkplain NexusId#continues switch of multipath}.
   */
  public Optional<Registrant> registrant(NexusId nexus) {
    Registrant exact = Registrant.of(nexus);
    if (keys.containsKey(exact)) {
      return Optional.of(exact);
    }
    Registrant everywhere = Registrant.atAllTargetPorts(nexus);
    if (keys.containsKey(everywhere)) {
      return Optional.of(everywhere);
    }
    return reservation
        .map(Reservation::holder)
        .filter(holder -> holder.covers(nexus))
        .or(() -> keys.keySet().stream().filter(each -> each.covers(nexus)).findFirst());
  }

  /** The state without the registrations of some initiator ports, and what only they hold. */
  public ReservationState without(Predicate<String> isInitiatorPort) {
    Map<Registrant, Long> left = new LinkedHashMap<>(keys);
    if (!left.keySet().removeIf(each -> isInitiatorPort.test(each.initiatorPort()))) {
      return this;
    }
    Optional<Registrant> holder = left.keySet().stream().filter(this::isHeldBy).findFirst();
    return new ReservationState(
        generation + 1,
        persistsThroughPowerLoss,
        left,
        reservation.flatMap(held -> holder.map(next -> new Reservation(next, held.type()))));
  }

  /** Whether a registrant holds the reservation. */
  public boolean isHeldBy(Registrant registrant) {
    return reservation
        .map(
            held ->
                held.type().isHeldByAllRegistrants()
                    ? keys.containsKey(registrant)
                    : held.holder().equals(registrant))
        .orElse(false);
  }

  /** Whether the reservation lets a nexus do what {@code access} describes. */
  public boolean allows(NexusId nexus, Access access) {
    if (reservation.isEmpty() || !access.refusedBy(reservation.get().type())) {
      return true;
    }
    Optional<Registrant> registrant = registrant(nexus);
    return registrant.isPresent()
        && (reservation.get().type().admitsRegistrants() || isHeldBy(registrant.get()));
  }
}
