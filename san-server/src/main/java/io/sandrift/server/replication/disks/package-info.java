/**
 * The disks of one server, and the mapping from each partition to its <em>location</em>: the one
 * disk that holds this server's replica of it. Each disk has a store for data, and a {@code
 * ReplicaMetadataStore} for replica metadata.
 *
 * <p>Two rules keep data safe. A replica's data count only at its location, and a location that
 * can't be reached is never treated as empty.
 *
 * <p>Replication and hosting call this package on any thread. The area {@code disks} finds the
 * disks and changes locations. This package may import {@code store}, {@code block}, {@code ledger}
 * and the rules in {@code protocol}.
 *
 * <p>{@code Disk} owns one disk, which is the data directory or an added disk. It recovers the
 * store, then the replica metadata, and then starts the write log. {@code DiskLosses} records in
 * the partition maps what was lost, before any copy is served. The store is closed first and the
 * replica metadata last, because the metadata record that the store has closed.
 *
 * <pre>
 *   Disk ─┬─ ExtentStore ─┬─ LineageStore  a lineage's extents, checksums and index entries
 *         │               ├─ StoreLog      the write log, and its checkpoints
 *         │               └─ DiskWaits     all waits for the disk, to detect hangs and measure load
 *         └─ ReplicaMetadataStore          the replicas' records and resync marks
 * </pre>
 *
 * <p>The data directory's health is the server's health. An added disk has one of these states, and
 * {@code DiskTest} checks the transitions:
 *
 * <pre>
 *   State        Meaning                                  May become
 *   WORKING      it serves requests                       HUNG, FAILED, SYNC_FAILED, GONE
 *   HUNG         no I/O completes                         WORKING, FAILED, SYNC_FAILED, GONE
 *   FAILED       all recent I/O has failed                WORKING, HUNG, SYNC_FAILED, GONE
 *   SYNC_FAILED  writes may be lost; it must be reopened  HUNG, GONE
 *   GONE         it has left its path, or is being closed
 * </pre>
 *
 * <p>{@code DiskRouter} sends each request to its partition's location. While a location can't be
 * used, the partition has no replica on this server. No event loop waits for an added disk: a
 * {@code DiskLoop} replaces its thread if a call hangs (see
 * docs/decisions/0002-io-on-the-event-loop.md).
 */
@NullMarked
package io.sandrift.server.replication.disks;

import org.jspecify.annotations.NullMarked;
