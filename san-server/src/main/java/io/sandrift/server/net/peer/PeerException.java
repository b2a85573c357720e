package io.sandrift.server.net.peer;

/**
 * Signals that a call to another server failed or was refused. Its reason says whether the peer may
 * have acted.
 */
public final class PeerException extends RuntimeException {

  /** Why the call failed. */
  public enum Reason {
    /** No connection; the peer has not acted. */
    UNREACHABLE,
    /** The connection was lost or the deadline passed; the peer may have acted. */
    NO_ANSWER,
    /** The peer understood the request and refused it; the message says why. */
    REFUSED,
    /** The peer has no handler for the topic: another version, or it is still starting. */
    UNKNOWN_TOPIC,
    /** The peer's handler failed unexpectedly; it may have acted. */
    FAILED,
    /** One of the two servers is too old for the topic; the peer has not acted. */
    OLDER_VERSION
  }

  private final Reason reason;

  public PeerException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
