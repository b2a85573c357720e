/**
 * The load monitor itself: samples this server, publishes the samples, and keeps a view of all
 * servers' load.
 *
 * <p>Created, started and closed by the node; read on any thread. Runs on its own thread, {@code
 * load-monitor}.
 */
@NullMarked
package io.sandrift.load.monitor;

import org.jspecify.annotations.NullMarked;
