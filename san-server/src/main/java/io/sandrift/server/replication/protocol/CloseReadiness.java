package io.sandrift.server.replication.protocol;

/** Whether a replica may be closed. The constants are ordered from best to worst. */
public enum CloseReadiness {
  READY,

  /** Its marks should be cleared first, so that its primary can resume with the same set. */
  MARKED,

  BUSY;

  public CloseReadiness worse(CloseReadiness other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
