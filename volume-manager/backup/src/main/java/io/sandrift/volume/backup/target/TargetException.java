package io.sandrift.volume.backup.target;

/**
 * Signals that a request to a backup target has failed or was refused. The message names the cause,
 * and has no secret.
 */
public final class TargetException extends RuntimeException {

  /** How the message begins if a target's directory doesn't exist. */
  public static final String NO_DIRECTORY = "there is no directory ";

  private final boolean isTransient;

  private TargetException(String message, boolean isTransient) {
    super(message);
    this.isTransient = isTransient;
  }

  /** A failure that may pass by itself, such as a lost connection. */
  public static TargetException transientFailure(String message) {
    return new TargetException(message, true);
  }

  /** A failure that stays until somebody acts, such as wrong credentials. */
  public static TargetException refused(String message) {
    return new TargetException(message, false);
  }

  public boolean isTransient() {
    return isTransient;
  }
}
