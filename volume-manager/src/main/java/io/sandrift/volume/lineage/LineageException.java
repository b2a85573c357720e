package io.sandrift.volume.lineage;

/** A requested snapshot, clone or rollback is not possible; the message says what to do. */
public final class LineageException extends RuntimeException {

  public enum Reason {
    NOT_FOUND,
    EXISTS,
    /** The same request may succeed in a moment. */
    BUSY,
    REFUSED
  }

  private final Reason reason;

  public LineageException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public LineageException(Reason reason, String message, Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  public Reason reason() {
    return reason;
  }
}
