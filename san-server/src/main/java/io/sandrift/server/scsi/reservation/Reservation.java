package io.sandrift.server.scsi.reservation;

/**
 * A persistent reservation of the whole logical unit (LU_SCOPE, the only scope).
 *
 * @param holder the registrant that made the reservation; with an all-registrants type every
 *     registrant holds it, and this is only the first
 */
public record Reservation(Registrant holder, ReservationType type) {}
