package io.sandrift.volume.backup.format;

/**
 * Signals that an object of a backup is missing or corrupt.
 */
public final class DamageException extends RuntimeException {

  public DamageException(String object, String fault) {
    super("object " + object + " " + fault);
  }
}
