package io.sandrift.client;

import java.io.IOException;

/** The cause of a failed login, if a portal has answered that it has no such target. */
public final class NoSuchTargetException extends IOException {
  private static final long serialVersionUID = 1;

  NoSuchTargetException(String message) {
    super(message);
  }
}
