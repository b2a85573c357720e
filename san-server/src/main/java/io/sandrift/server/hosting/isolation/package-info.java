/**
 * Drops iSCSI sessions when this server is cut off, its disk hangs, or it is on the losing side of
 * a network split. Otherwise it would answer the initiators' pings but not their commands, and they
 * would never fail over to another server. {@link
 * io.sandrift.server.hosting.isolation.UnresponsiveServers} keeps new partitions away from dead
 * servers.
 *
 * <p>This only shortens outages: leases and epochs keep the data safe in any case. The node wires
 * this package, which runs on the thread {@code isolation}.
 */
@NullMarked
package io.sandrift.server.hosting.isolation;

import org.jspecify.annotations.NullMarked;
