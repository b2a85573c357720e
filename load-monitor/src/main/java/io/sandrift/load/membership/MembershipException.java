package io.sandrift.load.membership;

/**
 * Thrown when the server can't register as a member of the cluster, or can't stay registered; the
 * message says what to do.
 */
public final class MembershipException extends RuntimeException {

  public MembershipException(String message) {
    super(message);
  }

  public MembershipException(String message, Throwable cause) {
    super(message, cause);
  }
}
