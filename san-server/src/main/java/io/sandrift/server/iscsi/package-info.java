/**
 * The iSCSI target of one server: its portals, the targets that it presents, its connections, and
 * its sessions.
 *
 * <p>The node creates a {@link io.sandrift.server.iscsi.TargetServer}, publishes targets in its
 * {@link io.sandrift.server.iscsi.PresentedTargets} as volumes come and go, and closes it. Each
 * connection is confined to one Netty event loop; the directory and the registry of sessions are
 * safe for all threads.
 */
@NullMarked
package io.sandrift.server.iscsi;

import org.jspecify.annotations.NullMarked;
