/**
 * Stores the replication metadata of one disk: each replica's record, and its resync bitmap (the
 * <em>marks</em>, a bit for each 64 KiB grain that has changed). The comments call this store the
 * <em>ledger</em>, as its directory is named. All volumes share nine files, so one group commit
 * serves all who wait.
 *
 * <pre>
 *   run.a, run.b          the boot in which the server last ran, and how that run ended
 *   records.a, records.b  a row for each replica's record and move number
 *   regions.a, regions.b  a row for each span (1 GiB of a partition) that was ever marked: a bit
 *                         for each region of 16 MiB that counts whole after a power cut
 *   clean.a, clean.b      a row for each volume: whether all writes to it are synced
 *   pieces                page n has a bit for each 64 KiB of the span in row n; synced
 *                         before a grain outside the row's regions is written
 * </pre>
 *
 * <p>The node opens the ledger after the store, and replication calls it on event loops. One
 * dedicated thread writes and syncs. The package imports the replica's record, the volume's id, the
 * boot id and the disk's wait counters.
 *
 * <p>The marks bound what a resync compares after a power cut or a kill, when marked regions count
 * whole:
 *
 * <ul>
 *   <li>A small durable write marks only its own grain. Outside marked regions, the first write to
 *       a grain after a clearing waits for a sync, which concurrent writes share.
 *   <li>Scattered cached or large writes cost a grain each, plus up to 512 MiB of whole regions for
 *       each disk, plus the first 16 MiB of the partitions that were written there. Once those
 *       regions are used up, idle partitions give theirs back.
 *   <li>Such writes to new places also mark the empty regions around them until the next clearing,
 *       within 2 TiB for each disk. There a resync visits each new stripe unit, and counts it whole
 *       in its progress, but reads no holes.
 *   <li>At most 4 GiB of data are marked for each disk, plus what hosts write during one clearing.
 *       A disk keeps up to 2 GiB of busy regions marked. Its primaries clear their marks on all
 *       replicas every minute, and as soon as it has got 2 GiB of new ones. So a disk with
 *       secondaries of several busy disks can have a part of their shares.
 *   <li>While a replica is away, marks aren't cleared, so all that is written counts.
 * </ul>
 *
 * <p>The check of unverified blocks after a power cut isn't part of that bound.
 */
@NullMarked
package io.sandrift.server.replication.ledger;

import org.jspecify.annotations.NullMarked;
