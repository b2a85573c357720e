/**
 * Runs the replication protocol of the {@code protocol} package in a server: it connects the
 * protocol to the request path, the store, the replica metadata, the other servers and ZooKeeper.
 *
 * <p>The node opens it, and {@code hosting} gives it its volumes. One {@code ReplicaLoop} drives
 * all replicas. "On the loop" means while holding that loop's lock, which the thread {@code
 * peer-replicas}, its helper threads {@code secondary} and the sessions' event loops take. The
 * {@code reconcile} package decides which servers should have a partition, and acts through {@link
 * io.sandrift.server.replication.ReplicaControl}.
 *
 * <p>See docs/decisions/0011-replicated-partitions.md.
 */
@NullMarked
package io.sandrift.server.replication;

import org.jspecify.annotations.NullMarked;
