package io.sandrift.volume.backup.format;

/** An object of a backup is missing, or isn't what its name says. */
public final class DamageException extends RuntimeException {

  public DamageException(String object, String fault) {
    super("object " + object + " " + fault);
  }
}
