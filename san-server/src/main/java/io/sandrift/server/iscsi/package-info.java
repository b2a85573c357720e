/**
 * The iSCSI target of one server: its portals, the targets that it presents, its connections, and
 * its sessions.
 *
 * <p>The node creates a {@link io.sandrift.server.iscsi.TargetServer}, publishes targets in its
 * {@link io.sandrift.server.iscsi.PresentedTargets} as volumes come and go, and closes it. Each
 * connection is confined to one Netty event loop; the directory and the registry of sessions are
 * safe for all threads.
 *
 * <p>{@code LoginQueue} runs 32 to 256 logins at a time, depending on ZooKeeper's speed. Nearly
 * finished logins go first, so that an overloaded server still completes some. Client distribution
 * chooses the server for each login. That server takes a new login epoch, which fences the previous
 * login (see docs/decisions/0006-nexus-epochs-and-gates.md). It then tells the server that the host
 * contacted that the session has begun; after a move, it tells all servers.
 *
 * <p>The data in flight of all sessions share one memory budget, {@code DataInFlight}. A session
 * that exceeds its share waits, but still answers pings.
 */
@NullMarked
package io.sandrift.server.iscsi;

import org.jspecify.annotations.NullMarked;
