/**
 * A server's measurements in one window, as immutable values: the load monitor's metrics (many of
 * them, so that a master can weigh them), the load of each resource, and the load of each session.
 *
 * <p>Filled by the server's sampler, carried by the gossip, read by pressure, view and policies. A
 * resource is opaque here: a name and numbers.
 */
@NullMarked
package io.sandrift.load.sample;

import org.jspecify.annotations.NullMarked;
