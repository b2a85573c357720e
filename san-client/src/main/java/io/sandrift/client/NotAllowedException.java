package io.sandrift.client;

import java.io.IOException;

/** The cause of a failed login, if the target doesn't admit the initiator's name or address. */
public final class NotAllowedException extends IOException {
  private static final long serialVersionUID = 1;

  NotAllowedException(String message) {
    super(message);
  }
}
