package io.sandrift.volume.backup.format;

/** The key doesn't suit the target: it is another one, or missing, or the target has none. */
public final class WrongKeyException extends RuntimeException {

  WrongKeyException(String message) {
    super(message);
  }
}
