package io.sandrift.load.membership;

/** The server can't register as a member, or can't stay registered; the message says what to do. */
public final class MembershipException extends RuntimeException {

  public MembershipException(String message) {
    super(message);
  }

  public MembershipException(String message, Throwable cause) {
    super(message, cause);
  }
}
