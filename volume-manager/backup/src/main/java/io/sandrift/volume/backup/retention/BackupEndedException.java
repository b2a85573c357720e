package io.sandrift.volume.backup.retention;

/** A backup can't continue, because it was deleted or another leader has ended it. */
public final class BackupEndedException extends RuntimeException {

  BackupEndedException(String message) {
    super(message);
  }
}
