package io.sandrift.server.net.peer;

/** A peer sent bytes that no Sandrift server would send. The connection is closed. */
final class MalformedFrameException extends RuntimeException {

  MalformedFrameException(String message) {
    super(message, null, false, false);
  }
}
