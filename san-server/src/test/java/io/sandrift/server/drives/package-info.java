/**
 * The test harness for drive faults: up to three servers in the test's process, with the real
 * store, write log, ledger, checksums, replication and snapshots, on drives in memory.
 *
 * <pre>
 *   FailingDrivesIT ─▶ DiskScenario ─────────────────────┬─▶ Drive ─▶ DriveFile   what a fault does
 *                 └──▶ ClusterScenario ─▶ Site ─▶ Machine ┘
 *   both ─▶ Mix ─▶ Host ─▶ ExpectedData                                           what a host may read
 * </pre>
 *
 * <p>The drives lose power, tear writes, fail, fill up, hang, rot, and drop or misdirect writes at
 * any access. Some reads fail only for a while, and some copies return late after a power cut. The
 * search needs no root, and prints how many faults it has made.
 *
 * <p>A seed gives a cluster one to three copies, unless {@code -Dsandrift.drives.copies} sets their
 * number. Give one process at most 150 seeds of clusters, since each leaves about 20 MB in its
 * heap.
 *
 * <p>{@code DriveContractTest} runs the same faults on a {@code Drive} and on real XFS and ext4.
 * {@code RealDriveIT} does the latter, and needs root.
 *
 * <p>RocksDB's files and {@code store.json} are real, and never fail. A crash copies them, and a
 * power cut then takes from each file of RocksDB a random part of what it hasn't synced.
 *
 * <p>The threads and the clock are real, so a seed decides the steps, but not their timing.
 */
package io.sandrift.server.drives;
