/**
 * Exchanges samples through ZooKeeper: each load monitor writes its own sample, and reads those of
 * the other servers.
 *
 * <p>Called by the load monitor; delivers on its own thread, {@code load-gossip}. This package
 * doesn't interpret the numbers.
 *
 * <p>A server writes at every heartbeat, and sooner when its pressure or its sessions change. A
 * lone server writes once a minute. {@code GossipPace} lengthens the heartbeat in large clusters,
 * so their figures are older, and suspicion takes longer.
 */
@NullMarked
package io.sandrift.load.gossip;

import org.jspecify.annotations.NullMarked;
