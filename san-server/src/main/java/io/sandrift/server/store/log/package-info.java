/**
 * The write-ahead log of one disk: a ring in which many small writes become durable with one disk
 * write.
 *
 * <p>Called by the store, which applies the writes and runs the checkpoints. The event loops write
 * the ring, or else the log's own thread does. It knows files and views, but neither slots nor the
 * index.
 *
 * <p>A <em>checkpoint</em> syncs the data, checksums, index entries and resync marks of the logged
 * writes, and then retires their records ({@code StoreLog}). It runs every 5 s, or when the ring is
 * half full. It stops at a record whose write is still waiting for another server.
 *
 * <p>A <em>flush</em> syncs the data and the index, and then revokes the records that unlogged
 * changes have outdated ({@code LineageLog}). It has nothing to do if all writes were logged.
 *
 * <p>An unlogged change that overlaps a record is acknowledged only once the log has an
 * <em>overwrite notice</em> for it. For the reason, see
 * docs/decisions/0022-judge-a-disk-by-the-disk.md.
 */
@NullMarked
package io.sandrift.server.store.log;

import org.jspecify.annotations.NullMarked;
