package io.sandrift.server.hosting.lun;

/**
 * Signals that the servers can't agree on a logical unit's state at the moment. It never leaves this package.
 */
final class UnitsException extends RuntimeException {

  UnitsException(String message) {
    super(message);
  }

  UnitsException(String message, Throwable cause) {
    super(message, cause);
  }
}
