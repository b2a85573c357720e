package io.sandrift.volume.backup.format;

/**
 * Signals that an encryption key doesn't match a backup target: it is the wrong key, or is missing,
 * or the target is not encrypted.
 */
public final class WrongKeyException extends RuntimeException {

  WrongKeyException(String message) {
    super(message);
  }
}
