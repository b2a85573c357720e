package io.sandrift.server.disks;

/** A command about a disk was refused, and nothing was changed. The message says what to do. */
public final class DiskRefusal extends RuntimeException {
  DiskRefusal(String message) {
    super(message);
  }
}
