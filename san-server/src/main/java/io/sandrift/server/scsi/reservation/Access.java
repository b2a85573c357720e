package io.sandrift.server.scsi.reservation;

/**
 * How reservations affect a command: a row of the tables of commands that are allowed in the
 * presence of reservations (SPC-4 and SBC-3).
 */
public enum Access {
  /** Allowed regardless of the reservation's holder and type. */
  ALWAYS(false, false, false),
  /** Allowed under a persistent reservation; refused while another nexus has RESERVEd. */
  INFORMATION(false, false, true),
  /**
   * Reads the medium or the logical unit's description: refused only by Exclusive Access. This
   * includes MODE SENSE, from which hosts learn whether writes have to be flushed.
   */
  READ(false, true, true),
  /**
   * Writes the medium or changes the logical unit: refused by both Write Exclusive and Exclusive
   * Access.
   */
  WRITE(true, true, true),
  /**
   * The command checks for conflicts itself, by its own rules (PERSISTENT RESERVE OUT, RESERVE,
   * RELEASE).
   */
  OWN_RULES(false, false, false);

  private final boolean refusedByWriteExclusive;
  private final boolean refusedByExclusiveAccess;
  private final boolean refusedByReserve;

  Access(
      boolean refusedByWriteExclusive, boolean refusedByExclusiveAccess, boolean refusedByReserve) {
    this.refusedByWriteExclusive = refusedByWriteExclusive;
    this.refusedByExclusiveAccess = refusedByExclusiveAccess;
    this.refusedByReserve = refusedByReserve;
  }

  boolean refusedBy(ReservationType type) {
    return type.isExclusiveAccess() ? refusedByExclusiveAccess : refusedByWriteExclusive;
  }

  /** Whether the command is refused while another nexus has RESERVEd the unit (SPC-2). */
  public boolean isRefusedByReserve() {
    return refusedByReserve;
  }
}
