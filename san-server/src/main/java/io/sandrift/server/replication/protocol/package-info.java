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
 * <p><b>Falling out of sync.</b> A replica leaves the in-sync set even if nobody writes, because
 * reads need its confirmation, and a write may come at any time. If nothing was written, it rejoins
 * within seconds of answering again. It falls out of sync when:
 *
 * <ul>
 *   <li>its server doesn't answer for a second, or its disk counts as hung, even through another
 *       volume's I/O;
 *   <li>a sync of its disk fails, or the planner sets it aside;
 *   <li>it doesn't answer in time at a takeover (0.3 s), or when an unused volume is opened (3 s);
 *   <li>another replica takes over after a restart or a power cut;
 *   <li>it finds its own state impossible, which is an internal error.
 * </ul>
 *
 * <p>After a secondary dies or hangs, I/O continues within about a second, or within 1.5 s if hosts
 * were reading there under a lease. After a primary does, a secondary takes over in about 1.5 s,
 * when the lease of 1 s has surely expired. If the link between the only two servers is slow, each
 * drops the other's replicas. A volume with three copies that is written while a server is away
 * stays open, and takes memory, until all copies are back.
 *
 * <p><b>Repairs from a replica that is out of sync.</b> Such a replica repairs a block only if it
 * provably has the same version, which a matching checksum doesn't show. So the record of changes
 * ({@code ChangedBlocks}) must show that nobody has written the block, or the two blocks must be
 * equal but for 16 neighbouring bytes. That record is exact while the partition keeps its primary.
 * It is also exact until the first write or flush that the replica misses ({@code CutOffReplicas}),
 * which therefore waits for one sync of the ledger. Otherwise, a write within the same grain counts
 * too, and so do the writes of the minute before the replica fell out of sync.
 *
 * <p><b>After a power cut,</b> a volume resumes with one in-sync replica and without an error if it
 * was not open, got only logged durable writes, or had been synced by {@code IdleSync}. A volume
 * that is not open resumes at its first login after {@code replication.unsure-wait}.
 *
 * <p>See docs/decisions/0011-replicated-partitions.md.
 */
@NullMarked
package io.sandrift.server.replication.protocol;

import org.jspecify.annotations.NullMarked;
