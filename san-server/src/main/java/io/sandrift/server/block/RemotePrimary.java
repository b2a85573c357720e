package io.sandrift.server.block;

import java.util.concurrent.CompletableFuture;

/**
 * The link over which one nexus (an iSCSI session's identity) sends requests to a volume's
 * partitions on another server.
 *
 * <p>Called on the nexus's own thread. An attempt that could not reach the primary ends with
 * UNAVAILABLE if nothing was sent, and with CUT_OFF if the request may have arrived.
 */
public interface RemotePrimary extends Stage, AutoCloseable {

  /**
   * Registers the nexus with the primary before the first request. Fails if the primary can't be
   * reached, or the nexus has been fenced.
   */
  CompletableFuture<Void> open();

  /** Closes the link. May be called twice. */
  @Override
  void close();
}
