package io.sandrift.server.hosting.lun;

/**
 * Signals that the servers can't agree on a logical unit's state at the moment. It never leaves
 * this package.
 */
final class LunSyncException extends RuntimeException {

  LunSyncException(String message) {
    super(message);
  }

  LunSyncException(String message, Throwable cause) {
    super(message, cause);
  }
}
