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
 * <p>{@code DriveContractTest} runs the same faults on a {@code Drive} and on real XFS and ext4.
 *
 * <p>RocksDB's files and {@code store.json} are real, and never fail. A crash copies them, and a
 * power cut then takes from each file of RocksDB a random part of what it hasn't synced.
 *
 * <p>The threads and the clock are real, so a seed decides the steps, but not their timing.
 */
package io.sandrift.server.drives;
