/**
 * Measures whether the network paths work: from this server to other servers, to their portals, and
 * to hosts. The result guides the distribution of hosts, the group portal, a server's decision to
 * step aside, and the alert {@code LinkFaulty}.
 *
 * <p>The node creates one {@link io.sandrift.server.net.path.PathWatch}, which runs on the threads
 * {@code paths*}. This package uses {@code net} and ZooKeeper.
 *
 * <p>In each round, a server sends a small and a full-sized ping to a few servers, to their
 * portals, and to some of the last hour's hosts. Portals beyond a router aren't pinged. If {@code
 * peer.address} or a portal is a name, its first address is pinged; a name without an address gets
 * a warning in the log.
 *
 * <p>A path that has never answered doesn't count as down, since a firewall may be the cause. For
 * the same reason, a path counts as working only while it also answers pings under new ids, one in
 * 1.2 s. One host's trouble moves no other host.
 */
@NullMarked
package io.sandrift.server.net.path;

import org.jspecify.annotations.NullMarked;
