package io.sandrift.load.ensemble.roster;

/** Thrown when a machine may not join the cluster. The message says why, and what to do. */
public final class JoinRefusedException extends RuntimeException {

  private final boolean isTokenBad;

  public JoinRefusedException(boolean isTokenBad, String message) {
    super(message);
    this.isTokenBad = isTokenBad;
  }

  /** False if the token is good, and the machine conflicts with the cluster. */
  public boolean isTokenBad() {
    return isTokenBad;
  }
}
