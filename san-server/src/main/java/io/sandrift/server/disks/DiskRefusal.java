package io.sandrift.server.disks;

/**
 * Thrown when a command about a disk is refused. Nothing was changed, and the message says what to
 * do.
 */
public final class DiskRefusal extends RuntimeException {
  DiskRefusal(String message) {
    super(message);
  }
}
