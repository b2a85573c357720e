/**
 * Measures whether the network paths work: from this server to other servers, to their portals, and
 * to hosts. The result guides the distribution of hosts, the group portal, a server's decision to
 * step aside, and the alert {@code LinkFaulty}.
 *
 * <p>The node creates one {@link io.sandrift.server.net.path.PathWatch}, which runs on the threads
 * {@code paths*}. This package uses {@code net} and ZooKeeper.
 */
@NullMarked
package io.sandrift.server.net.path;

import org.jspecify.annotations.NullMarked;
