/**
 * Measures whether the network's paths work: from this server to other servers, to their portals,
 * and to hosts. Distribution, the group portal, stepping aside and the alert {@code LinkFaulty} go
 * by the result.
 *
 * <p>The node creates one {@link io.sandrift.server.net.path.PathWatch}, which runs on the threads
 * {@code paths*}. Uses {@code net} and ZooKeeper.
 */
@NullMarked
package io.sandrift.server.net.path;

import org.jspecify.annotations.NullMarked;
