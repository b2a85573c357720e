/**
 * Computes one normalised number per server from its sample, and finds impaired servers.
 *
 * <p>Pure: no clock, no thread, no I/O. Called by the load monitor for its own samples and for
 * those that others gossip, and by the simulator. Imports sample only.
 */
@NullMarked
package io.sandrift.load.pressure;

import org.jspecify.annotations.NullMarked;
