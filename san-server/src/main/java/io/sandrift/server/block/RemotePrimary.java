package io.sandrift.server.block;

import java.util.concurrent.CompletableFuture;

/**
 * One nexus's link to the partitions of one volume at another server.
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

  /** The nexus leaves. May be called twice. */
  @Override
  void close();
}
