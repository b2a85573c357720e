/**
 * The replication protocol of one partition: which replica is primary and for how long, where a
 * write goes before it is acknowledged, which replica takes over, and how a replica rejoins.
 *
 * <p>State and rules only. {@link io.sandrift.server.replication.protocol.Replicas} is driven from
 * outside by requests, messages and ticks. It sends messages, operates on the local copy and
 * changes entries through {@link io.sandrift.server.replication.protocol.ReplicaEnvironment} and
 * {@link io.sandrift.server.replication.protocol.LocalCopy}. One thread at a time. It knows neither
 * sockets nor files nor ZooKeeper.
 *
 * <p>The central invariant: all data that were acknowledged, or could be read, are on every member
 * of the set.
 */
@NullMarked
package io.sandrift.server.replication.protocol;

import org.jspecify.annotations.NullMarked;
