package io.sandrift.server.replication.protocol;

/** The result of a request, as reported to its sender. */
public enum RequestOutcome {
  DONE,
  /** A write is done, and on the disk of every member. */
  DURABLE,
  /**
   * This server isn't the primary, or the sender's map is outdated. The sender fetches a newer map
   * and retries.
   */
  MOVED,
  /** COMPARE AND WRITE found other bytes. */
  MISCOMPARE,
  /** The request may have been executed already, and no remaining replica can tell. */
  UNKNOWN,
  /** Too many requests are in flight; retry. */
  BUSY,
  NO_SPACE,
  FAILED
}
