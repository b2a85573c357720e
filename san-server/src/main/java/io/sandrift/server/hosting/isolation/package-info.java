/**
 * Drops sessions when this server is cut off, its disk hangs, or it loses a split with another
 * server. Otherwise it would answer the initiators' pings but not their commands, and they would
 * never look for another server. {@link io.sandrift.server.hosting.isolation.UnresponsiveServers}
 * keeps new partitions away from lost servers.
 *
 * <p>This only shortens waits: leases and epochs keep the data safe in any case. Wired by the node;
 * runs on the thread {@code isolation}.
 */
@NullMarked
package io.sandrift.server.hosting.isolation;

import org.jspecify.annotations.NullMarked;
