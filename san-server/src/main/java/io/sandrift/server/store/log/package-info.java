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
 *
 * <p>The ring has 64 MiB, so a replay repeats at most 16,000 writes. A disk bypasses its log while
 * that is full or overloaded. A power cut may tear the log's last access, which was never
 * acknowledged. Damage that lies only inside that access, behind its first sector, looks the same
 * and isn't reported. If a sector takes no write, the next start syncs each block of the log
 * separately, and takes longer.
 *
 * <p>Linux reports a failed write only at the next sync, which comes within 5 s of a logged write.
 * If memory is so short that Linux drops both that block and its checksum before then, a read in
 * between returns the older data.
 */
@NullMarked
package io.sandrift.server.store.log;

import org.jspecify.annotations.NullMarked;
