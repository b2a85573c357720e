/**
 * Computes each server's pressure (its load as one normalised number, where 1 is saturated) from
 * its sample, and detects servers that perform worse than the others.
 *
 * <p>It uses no clock, thread or I/O. The load monitor calls it for its own samples and for those
 * of other servers, and so does the simulator. Imports {@code sample} only.
 */
@NullMarked
package io.sandrift.load.pressure;

import org.jspecify.annotations.NullMarked;
