package io.sandrift.load.ensemble;

/**
 * Thrown when ZooKeeper can't be used as configured; the message gives the cause and the remedy.
 */
public final class EnsembleException extends Exception {

  public EnsembleException(String message) {
    super(message);
  }

  public EnsembleException(String message, Throwable cause) {
    super(message, cause);
  }
}
