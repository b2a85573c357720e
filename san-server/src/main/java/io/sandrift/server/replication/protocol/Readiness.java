package io.sandrift.server.replication.protocol;

/** Whether a replica may be closed; the worst comes last. */
public enum Readiness {
  READY,

  /** Its marks should be cleared first, so that its primary can resume with the same set. */
  MARKED,

  BUSY;

  public Readiness worse(Readiness other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
