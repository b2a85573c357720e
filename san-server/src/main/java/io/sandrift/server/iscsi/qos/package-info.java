/**
 * Limits of volumes, and what volumes use. Commands and bytes count at the servers that serve a
 * volume's sessions; these share the limit by demand, without a coordinator.
 *
 * <p>Called by sessions on their event loops, and by the admin API. Its own work runs on the thread
 * {@code qos}. Imports session, target, peer, measure, the volume catalog and Curator.
 */
@NullMarked
package io.sandrift.server.iscsi.qos;

import org.jspecify.annotations.NullMarked;
