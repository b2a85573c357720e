package io.sandrift.server.backup;

/**
 * Signals that a backup job's current attempt is unusable, so that {@link JobRunner} runs the job again from its saved checkpoint.
 */
final class BeginAgainException extends RuntimeException {

  BeginAgainException(String message) {
    super(message);
  }

  BeginAgainException(String message, Throwable cause) {
    super(message, cause);
  }
}
