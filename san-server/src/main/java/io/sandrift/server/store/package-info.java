/**
 * The extent store: the storage engine that keeps the partitions of one disk in the files of one
 * directory.
 *
 * <pre>
 *   lock            held while the store is open
 *   store.json      the format's version, and which store this is
 *   index/          RocksDB: volume and unit → slot, and the layers of snapshots
 *   synced          how far the index's log was synced
 *   journal         layer records on their way to the index
 *   write-log       small writes on their way to their slots
 *   run             in which boot the store last ran, and how that ended
 *   extents-1024k-0 slots of 1 MiB, written in place
 *   extents-64k-0   slots of 64 KiB, for what is written after a snapshot
 *   sums-1024k-0    a checksum for each 4 KiB of that file
 *   marks-1024k-0   where in it a power cut may outdate checksums
 *   suspect-1024k   the slots that may have a sector which can't be written
 *   scrub           how far the scrub has come
 * </pre>
 *
 * <p>Opened by the node; the last {@link io.sandrift.server.block.Stage} of requests, on event
 * loops. Threads of its own: one that syncs, two for the write log, one that writes back, one that
 * clears freed slots, one that clears marks, one that scrubs, one that compresses, a few that
 * decompress, a few for copies between stores, and a few for I/O that a slow disk would make an
 * event loop wait for. The store knows neither SCSI nor ZooKeeper.
 *
 * <p><b>Parts.</b> {@code ExtentStore} makes the parts of a disk, and {@code LineageStore} serves
 * one lineage with them. Each part is a package, and imports only those in the rows below its own:
 *
 * <pre>
 *   request, snapshot       hosts' reads and writes; passes over the snapshots
 *   rewrite, history        compressing units; copying them between stores
 *   scrub                   finding damage
 *   unit                    one stripe unit, under its lock
 *   logged                  logged writes, checkpoints and replay
 *   space                   what fits, and the reuse of freed slots
 *   sync                    flushes
 *   dispatch, health        which thread does the I/O; how the disk is doing
 *   index, compression, log the index; compressed slots; the write log's ring
 *   slot                    slots in the extent files
 *   checksum, layer         files with checksums; the logic of snapshot layers
 *   file, cache             the directory; memory for maps
 * </pre>
 *
 * <p><b>Write paths.</b> {@code WritePath.choose} chooses the path of each write. {@code
 * DiskReplicaStorage} gives it the facts for a replica, and {@code LineageStore} those for a single
 * copy. The metric {@code sandrift_disk_writes_total} counts the choices; its label is the path
 * with its reason, such as {@code synced_large}.
 *
 * <ul>
 *   <li>A write of up to 64 KiB is <em>logged</em> if it is durable or lacks its resync mark. It
 *       waits for its record in the write log, and is durable when it is acknowledged.
 *   <li>Any other write that needn't be durable, and an unmap, is <em>cached</em>. It first waits
 *       for three marks, unless they are already set: that the volume has unflushed writes, that
 *       the range may need a resync, and that its checksums may be stale. It is durable after a
 *       flush.
 *   <li>A large durable write to replicas is <em>synced</em>. It waits for the same marks, and is
 *       durable once all copies have synced.
 *   <li>Any other durable write is <em>flushed</em>. It waits for the same marks, and is durable
 *       after its sender's flush.
 * </ul>
 *
 * <p>A small durable write skips the log if there is none, or if it overwrites data on a disk with
 * few IOPS. It is then synced, or flushed if other writes are waiting for syncs of that disk.
 *
 * <p><b>Crash safety</b> depends on the order of these steps:
 *
 * <ul>
 *   <li>To allocate, the store writes the data into a zeroed slot, and then writes the index entry.
 *   <li>To flush, it syncs the data, then syncs the index's log, and then records the sync's
 *       number. If another volume has unsynced data, only the flushed volume's range of the file is
 *       synced (on ext4 and XFS).
 *   <li>To free a slot, it durably deletes the entry, punches a hole or writes zeros, and syncs.
 *       Only then is the slot reused.
 *   <li>To open, it checks the index and the file lengths against the last sync before it changes
 *       anything. Damage stops the start.
 * </ul>
 *
 * <p>After a failed sync, every flush fails until a restart, because the kernel forgets what it
 * couldn't write. So does every read of a span with unsynced changes ({@code UnsyncedSpans}). The
 * store also checks its invariants as it runs. It logs and refuses an attempt to free a free slot,
 * and a checkpoint that would retire the record of a write in flight.
 *
 * <p><b>Recovery.</b> At a start, {@code RunRecord} says how the last run ended. It also learns of
 * failed syncs of the replica metadata, and both the store and the metadata follow its answer.
 * Nothing needs recovery after an orderly stop, and an interrupted recovery begins again. The steps
 * are:
 *
 * <ul>
 *   <li>The index replays the journal after a kill. After a power cut or a failed sync, it drops
 *       the new blocks of layers that no sync has covered.
 *   <li>All checksums are valid after a kill. After a power cut or a failed sync, those of marked
 *       regions count as unverified.
 *   <li>{@code LogReplay} repeats the logged writes, and syncs. After a kill, it skips what
 *       unlogged changes have overwritten. After a power cut or a failed sync it repeats them all,
 *       block by block if that has failed.
 *   <li>The replica metadata get the resync marks of the log's records. After a power cut or a
 *       failed sync, replicas that weren't clean also become unsure, which means that they may have
 *       lost unflushed writes.
 *   <li>The replicas compare the marked grains.
 * </ul>
 *
 * <p>A start may find that unsynced writes are lost. {@code IdleSync} protects idle volumes from
 * that, and {@code CachedWrites} exempts volumes whose write cache is unused. For the others,
 * {@code WriteLossReporter} tells the hosts (see docs/explanations/failures.md).
 *
 * <p><b>Compression.</b> {@code ColdUnitCompressor} has the main extents of cold stripe units
 * compressed, where their volume asks for that. A compressed slot never changes: {@code
 * UnitRewriter} moves the unit to a plain slot first.
 *
 * <p><b>Memory and space.</b> A start reads only a summary of the index. Extent maps are loaded on
 * first use into one {@code StoreCache} for all disks. The cache may evict them at any time, and
 * scans add nothing to it. Used space is counted by a bit for each written block, in files beside
 * the extents ({@code WrittenBlocks}). No read or copy relies on these bits. After a crash, {@code
 * SpaceCounter} adds them up in the background; after a power cut, it first asks the file system
 * for the holes. The setting {@code store.reserve} keeps space free for the index and the embedded
 * ZooKeeper.
 */
@NullMarked
package io.sandrift.server.store;

import org.jspecify.annotations.NullMarked;
