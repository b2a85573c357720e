package io.sandrift.server.distribution;

/** Thrown when a session could not be moved to another server; the message says why. */
public final class TransferException extends RuntimeException {

  /** Why the session wasn't moved. */
  public enum Reason {
    /** No server that answers serves such a session. */
    NO_SUCH_SESSION,
    /**
     * The session is already at the destination or already moving, or the destination can't take
     * it.
     */
    CONFLICT,
    /** The session was asked to move, and didn't arrive. */
    FAILED
  }

  private final Reason reason;

  public TransferException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
