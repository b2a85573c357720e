package io.sandrift.server.backup;

/**
 * Signals that a backup job's current attempt is unusable, so that {@link BackupJobRunner} runs the
 * job again from its saved checkpoint.
 */
final class RetryJobException extends RuntimeException {

  RetryJobException(String message) {
    super(message);
  }

  RetryJobException(String message, Throwable cause) {
    super(message, cause);
  }
}
