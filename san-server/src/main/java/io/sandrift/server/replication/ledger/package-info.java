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
 */
@NullMarked
package io.sandrift.server.replication.ledger;

import org.jspecify.annotations.NullMarked;
