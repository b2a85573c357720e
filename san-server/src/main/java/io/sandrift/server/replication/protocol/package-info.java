/**
 * This server's part in the set of each partition that is kept on several servers: who leads, until
 * when, who follows, what is written where before it is acknowledged, who takes over, and how a
 * replica comes back.
 *
 * <p>State and rules only. {@link io.sandrift.server.replication.protocol.Replicas} is driven from
 * outside: requests, messages and ticks come in, messages, operations on the local copy and changes
 * of entries go out through {@link io.sandrift.server.replication.protocol.ReplicaEnvironment} and
 * {@link io.sandrift.server.replication.protocol.LocalCopy}. One thread at a time. Knows neither
 * sockets nor files nor ZooKeeper; imports the entries of {@code volume.partition}.
 *
 * <p>One invariant carries everything: whatever was acknowledged, or could be read, is on every
 * member of the set.
 */
@NullMarked
package io.sandrift.server.replication.protocol;

import org.jspecify.annotations.NullMarked;
