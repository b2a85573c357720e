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
 *   scrub           how far the scrub has come
 * </pre>
 *
 * <p>Opened by the node; the last {@link io.sandrift.server.block.Stage} of requests, on event
 * loops. Threads of its own: one that syncs, two for the write log, one that writes back, one that
 * clears freed slots, one that clears marks, one that scrubs, a few for copies between stores, and
 * a few for I/O that a slow disk would make an event loop wait for. The store knows neither SCSI
 * nor ZooKeeper.
 */
@NullMarked
package io.sandrift.server.store;

import org.jspecify.annotations.NullMarked;
