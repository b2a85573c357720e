/**
 * Access rules of a logical unit: persistent reservations (SPC-4), and the older RESERVE and
 * RELEASE (SPC-2).
 *
 * <p>This package is pure: a state and a request give a new state, and the nexuses to notify.
 * {@code scsi.unit} holds the current state of a logical unit. Called from any thread. Imports only
 * {@code scsi.task}.
 */
@NullMarked
package io.sandrift.server.scsi.reservation;

import org.jspecify.annotations.NullMarked;
