package io.sandrift.load.ensemble.roster;

/**
 * Thrown when the cluster's list of machines can't be read or changed in ZooKeeper. A retry may
 * help.
 */
public final class RosterException extends RuntimeException {

  RosterException(String message, Exception cause) {
    super(message, cause);
  }
}
