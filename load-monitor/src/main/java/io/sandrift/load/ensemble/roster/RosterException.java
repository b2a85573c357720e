package io.sandrift.load.ensemble.roster;

/** The roster can't be read or changed in ZooKeeper. Repeating may help. */
public final class RosterException extends RuntimeException {

  RosterException(String message, Exception cause) {
    super(message, cause);
  }
}
