/**
 * System tests of mirrors between two clusters.
 *
 * <p>{@code MirrorFaultsIT} is the fault search, between a cluster and a single server. Each seed
 * mixes switch-overs, failovers, drills, rollbacks and restores with a faulty link, pauses, kills,
 * power cuts, full disks and wrong clocks, for 90 s by default. It finally empties the single
 * server's disk in mid-transfer, and prints its counts of faults and switches. Every fourth seed
 * starves the servers, which needs root and the cgroup controller {@code cpu}.
 */
package io.sandrift.acceptance.mirroring;
