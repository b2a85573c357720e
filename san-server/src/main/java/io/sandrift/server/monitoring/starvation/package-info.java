/**
 * Finds out whether this server is short of processor time or is swapping. {@code KernelCounters}
 * reads the evidence, and the pure {@code StarvationRule} judges it.
 *
 * <p>Runs on the thread {@code starvation}. Of the server, it imports only {@code alert} and {@code
 * metrics}.
 */
@NullMarked
package io.sandrift.server.monitoring.starvation;

import org.jspecify.annotations.NullMarked;
