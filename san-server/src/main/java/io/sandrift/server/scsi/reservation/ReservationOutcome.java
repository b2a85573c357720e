package io.sandrift.server.scsi.reservation;

import io.sandrift.server.scsi.task.AdditionalSense;
import io.sandrift.server.scsi.task.SenseData;
import java.util.List;
import java.util.Set;

/**
 * The result of a SCSI PERSISTENT RESERVE OUT request ({@link ReservationRequest}): a reservation
 * conflict, a refusal with sense data, or the new reservation state with the unit attentions and
 * aborts that it causes.
 */
public sealed interface ReservationOutcome {

  /** Status RESERVATION CONFLICT; nothing has changed. */
  record Conflict() implements ReservationOutcome {}

  /** CHECK CONDITION; nothing has changed. */
  record Refused(SenseData sense) implements ReservationOutcome {}

  /**
   * Status GOOD.
   *
   * @param state the new state
   * @param notices the unit attentions to establish
   * @param aborted the registrants whose tasks are to be aborted (PREEMPT AND ABORT)
   */
  record Accepted(ReservationState state, List<Notice> notices, Set<Registrant> aborted)
      implements ReservationOutcome {}

  /**
   * A unit attention for every attached nexus that the registrant covers, except the requesting
   * nexus.
   */
  record Notice(Registrant to, AdditionalSense what) {}
}
