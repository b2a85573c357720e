package io.sandrift.server.store.file;

/**
 * Thrown when a store can't be opened or changed. The message names the file, what is wrong, and
 * what to do.
 */
public final class StoreException extends Exception {

  private static final long serialVersionUID = 1;

  public StoreException(String message) {
    super(message);
  }

  public StoreException(String message, Throwable cause) {
    super(message, cause);
  }
}
