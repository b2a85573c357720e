/**
 * Exchanges samples through ZooKeeper: each load monitor writes its own sample, and reads those of
 * the other servers.
 *
 * <p>Called by the load monitor; delivers on its own thread, {@code load-gossip}. This package
 * doesn't interpret the numbers.
 */
@NullMarked
package io.sandrift.load.gossip;

import org.jspecify.annotations.NullMarked;
