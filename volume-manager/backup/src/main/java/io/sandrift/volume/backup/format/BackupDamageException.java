package io.sandrift.volume.backup.format;

/** Signals that an object of a backup is missing or corrupt. */
public final class BackupDamageException extends RuntimeException {

  public BackupDamageException(String object, String fault) {
    super("object " + object + " " + fault);
  }
}
