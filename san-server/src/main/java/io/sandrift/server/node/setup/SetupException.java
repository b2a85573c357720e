package io.sandrift.server.node.setup;

/**
 * A setting, file or service that the server needs is unusable; the message says why and what to
 * do.
 */
public final class SetupException extends Exception {

  public SetupException(String message) {
    super(message);
  }

  public SetupException(String message, Throwable cause) {
    super(message, cause);
  }
}
