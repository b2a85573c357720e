/**
 * The primary-backup replication protocol of one partition: which replica is primary and for how
 * long, where a write goes before it is acknowledged, which replica takes over after a failure, and
 * how a replica resyncs.
 *
 * <p>This package holds only state and rules, and knows no sockets, files or ZooKeeper, so
 * simulations run the same code as servers. {@link
 * io.sandrift.server.replication.protocol.Replicas} is driven from outside by requests, messages
 * and ticks, by one thread at a time. It sends messages, accesses the local disk and changes
 * ZooKeeper through {@link io.sandrift.server.replication.protocol.ReplicaEnvironment} and {@link
 * io.sandrift.server.replication.protocol.ReplicaStorage}.
 *
 * <p>The central invariant: all data that were acknowledged, or could be read, are on every member
 * of the in-sync set.
 *
 * <p>The comments use these terms:
 *
 * <ul>
 *   <li>An <em>entry</em> is a partition's state in ZooKeeper: its epoch, its replicas, and its
 *       in-sync set, whose first member is the primary.
 *   <li>A <em>link</em> is a primary's replication session with one secondary.
 *   <li>A <em>grain</em> is 64 KiB of a partition. A <em>mark</em> is a grain's bit in the resync
 *       bitmap.
 *   <li>A <em>view</em> is a volume, or one of its snapshots or clones.
 *   <li>An <em>unsure</em> replica may have lost unflushed writes, in a power cut or a failed sync.
 *   <li>The <em>stretch</em> is the factor by which timeouts grow while a server is short of CPU
 *       time.
 * </ul>
 *
 * <p><b>Durable writes.</b> A small durable write needs no flush, because it goes through each
 * disk's write log ({@code DurableWrite}). The primary's event loop starts the log's disk access
 * after its current batch, and doesn't wait for it. A large write needs no flush either: the
 * secondary answers once it has written and again once it has synced, while the primary writes and
 * syncs. The session's server flushes all replicas instead if a log was bypassed, during a resync,
 * or if those syncs take over 50 ms.
 *
 * <p><b>Resync marks.</b> The mark of an unlogged write is durable before the write. A whole region
 * of 16 MiB is marked while the disk's {@code ResyncMarkBudget} allows it, or if the region is
 * empty; otherwise only the grain is marked. The primary begins to write its marks when it sends a
 * write. While all copies are in sync, the marks are cleared every minute or sooner (see
 * docs/explanations/failures.md).
 *
 * <p><b>Resyncs.</b> A returning replica compares the marked grains (a {@code GrainSet}), and skips
 * stripe units that neither side has. A resync frees space first. It skips grains whose digests are
 * equal, so an interrupted resync resumes where it stopped. Without free space it pauses, and
 * retries every 2 s.
 *
 * <p>See docs/decisions/0011-replicated-partitions.md.
 */
@NullMarked
package io.sandrift.server.replication.protocol;

import org.jspecify.annotations.NullMarked;
