/**
 * What a server's disk says of its replicas: their records, and which of their grains have changed.
 * All volumes share nine files, so one commit serves all who wait.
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
 * <p>Opened by the node, after the store; called by replication, on event loops. One thread of its
 * own writes and syncs. Imports the replica's record, the volume's id, the boot id and the disk's
 * meter.
 */
@NullMarked
package io.sandrift.server.replication.ledger;

import org.jspecify.annotations.NullMarked;
