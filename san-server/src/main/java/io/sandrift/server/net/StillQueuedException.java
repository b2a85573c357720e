package io.sandrift.server.net;

/**
 * Signals that a volume isn't open yet, because it is queued behind others that are being opened.
 * Nothing has failed.
 */
public final class StillQueuedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public StillQueuedException() {
    super("its volume waits behind others that are being opened", null, false, false);
  }
}
