/**
 * {@code sandrift simulate}: a cluster of any size in virtual time, for comparing the distribution
 * policies. The policies are the same classes that run in the servers; servers, clients, gossip and
 * failures are models, and all randomness comes from one seed.
 *
 * <p>Called by the root command, on the main thread; a run uses no other thread, no clock and no
 * network.
 */
@NullMarked
package io.sandrift.deploy.simulation;

import org.jspecify.annotations.NullMarked;
