/**
 * Limits of volumes, and their measured usage. Commands and bytes count at the servers that serve a
 * volume's sessions; these share the limit by demand, without a coordinator.
 *
 * <p>Called by sessions on their event loops, and by the admin API. Its own work runs on the thread
 * {@code qos}.
 */
@NullMarked
package io.sandrift.server.iscsi.qos;

import org.jspecify.annotations.NullMarked;
