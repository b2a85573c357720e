package io.sandrift.server.replication.protocol;

/** The result of a request, as reported to its sender. */
public enum RequestOutcome {
  DONE,
  /** Not here, or not by this map: look for a newer one, and ask again. */
  MOVED,
  /** COMPARE AND WRITE found other bytes. */
  MISCOMPARE,
  /** The request may have been executed already, and no remaining replica can tell. */
  UNKNOWN,
  /** Too much is under way; ask again. */
  BUSY,
  NO_SPACE,
  FAILED
}
