/**
 * A server's load measurements in one time window, as immutable values: its overall metrics, the
 * load of each resource, and the load of each session. There are many metrics, so that a
 * distribution policy can weigh them.
 *
 * <p>The server's sampler creates them, the gossip carries them, and {@code pressure}, {@code view}
 * and the policies read them. A resource is opaque here: a name and numbers.
 */
@NullMarked
package io.sandrift.load.sample;

import org.jspecify.annotations.NullMarked;
