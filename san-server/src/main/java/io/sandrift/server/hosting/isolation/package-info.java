/**
 * Has a server step aside that initiators still reach, but the other servers don't, or whose disk
 * hangs. It would answer their pings and none of their commands, so they would never look for
 * another. So does one of two servers that can't reach each other. {@link
 * io.sandrift.server.hosting.isolation.UnresponsiveServers} keeps new partitions away from servers
 * that are lost.
 *
 * <p>This is about waiting alone: leases and epochs keep the data safe, whatever is decided here.
 * Wired by the node; the watch runs on {@code isolation}, a thread of its own. Imports target,
 * session, hosting, hosted, peer and volume-manager.
 */
@NullMarked
package io.sandrift.server.hosting.isolation;

import org.jspecify.annotations.NullMarked;
