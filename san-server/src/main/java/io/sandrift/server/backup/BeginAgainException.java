package io.sandrift.server.backup;

/**
 * A job's work so far can't be used, so {@link JobRunner} runs the job again from its checkpoint.
 */
final class BeginAgainException extends RuntimeException {

  BeginAgainException(String message) {
    super(message);
  }

  BeginAgainException(String message, Throwable cause) {
    super(message, cause);
  }
}
