/**
 * Compares this server's time of day with the other servers' and with its own past, so that a wrong
 * clock deletes nothing. {@code ClockComparison} decides, and does no I/O. {@code ClockWatch} asks
 * and saves, on the thread {@code clocks}.
 *
 * <p>The node hands the result to the other areas as a {@code CheckedClock}.
 */
@NullMarked
package io.sandrift.server.monitoring.clock;

import org.jspecify.annotations.NullMarked;
