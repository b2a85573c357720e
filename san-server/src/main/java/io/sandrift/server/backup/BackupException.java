package io.sandrift.server.backup;

/**
 * Signals that a backup request is refused, or that a backup job can't succeed. The message tells
 * the user what to do.
 */
public final class BackupException extends RuntimeException {

  /** Why it is refused. */
  public enum Reason {
    NOT_FOUND,
    CONFLICT
  }

  private final Reason reason;

  private BackupException(Reason reason, String message) {
    super(message);
    this.reason = reason;
  }

  static BackupException notFound(String message) {
    return new BackupException(Reason.NOT_FOUND, message);
  }

  static BackupException conflict(String message) {
    return new BackupException(Reason.CONFLICT, message);
  }

  public Reason reason() {
    return reason;
  }
}
