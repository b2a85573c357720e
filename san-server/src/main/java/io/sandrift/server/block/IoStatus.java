package io.sandrift.server.block;

/** The result of a block I/O request. The SCSI layer translates it to a status and sense data. */
public enum IoStatus {
  /** Done. A write is acknowledged from the page cache; only a flush makes it durable. */
  OK,
  /** A compare found other bytes; nothing was written. */
  MISCOMPARE,
  /**
   * No extent could be allocated, or the file system is full; what was there before is still there.
   */
  NO_SPACE,
  /** The medium failed: an I/O error, or bytes that cannot be trusted. */
  MEDIUM_ERROR,
  /** The primary can't be reached now, or is stopping; the same I/O may succeed later. */
  UNAVAILABLE,
  /**
   * The connection to the primary was lost while a non-idempotent request was in flight, so its
   * outcome is unknown.
   */
  CUT_OFF,
  /**
   * The nexus has logged in elsewhere since. The request wasn't executed, and no later one of this
   * login will be.
   */
  FENCED,
  /**
   * The server isn't the partition's primary, or has another epoch of its entry; nothing was done.
   * Hosts never see this status: {@link Route} finds the primary and retries.
   */
  MOVED,
  /** A request reaches beyond its stripe unit. Nothing was done, and a retry would fail too. */
  SPLIT,
  /** A request that must not be carried out twice may have taken effect, and no replica knows. */
  IN_DOUBT,

  /**
   * A flush has succeeded, but writes that it should have covered may have been lost before. Never
   * sent between servers; see {@link WriteLossReporter}.
   */
  WRITES_LOST,
  /**
   * A read waits for a hung disk, which may still write into its buffer. Read again, into another
   * one. Only for a request that {@linkplain BlockRequest#mayLoseBuffer allows it}.
   */
  BUFFER_LOST
}
