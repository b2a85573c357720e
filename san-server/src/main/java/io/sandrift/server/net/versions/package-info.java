/**
 * Which servers of the cluster, running or absent, lack a {@link
 * io.sandrift.server.net.peer.Feature}.
 *
 * <p>The node creates one {@link io.sandrift.server.net.versions.ClusterVersions}. Any thread that
 * may wait for ZooKeeper can ask it. Uses {@code net.peer}, membership and ZooKeeper.
 */
@NullMarked
package io.sandrift.server.net.versions;

import org.jspecify.annotations.NullMarked;
