package io.sandrift.volume.lineage;

/**
 * Thrown when a requested snapshot, clone or rollback is not possible. The message says what to do.
 */
public final class LineageException extends RuntimeException {

  public enum Reason {
    NOT_FOUND,
    EXISTS,
    /** The same request may succeed in a moment. */
    BUSY,
    /** A clone, a job or a standby needs the snapshot. */
    HELD,
    REFUSED
  }

  private final Reason reason;
  private boolean isAtLimit;
  private boolean isTooLarge;

  public LineageException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  public LineageException(Reason reason, String message, Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  /** A refusal that fewer snapshots, clones or rollbacks in the lineage would lift. */
  static LineageException atLimit(String message) {
    LineageException refusal = new LineageException(Reason.REFUSED, message);
    refusal.isAtLimit = true;
    return refusal;
  }

  /** The refusal of a transaction that is too large for ZooKeeper. */
  static LineageException tooLarge(IllegalArgumentException cause) {
    LineageException refusal =
        new LineageException(Reason.REFUSED, String.valueOf(cause.getMessage()), cause);
    refusal.isTooLarge = true;
    return refusal;
  }

  boolean isTooLarge() {
    return isTooLarge;
  }

  public boolean isAtLimit() {
    return isAtLimit;
  }

  public Reason reason() {
    return reason;
  }
}
