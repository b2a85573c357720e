/**
 * Repairs the store's damaged and unverified blocks from other replicas, compares replicas during a
 * scrub, and reports which volumes and snapshots the remaining damage affects.
 *
 * <p>The node starts it, and the admin API reads its reports. It runs on its own threads.
 *
 * <p>In a scrub, the server with the primary replica compares hashes of the data, for up to 16
 * related volumes and snapshots. For older snapshots it compares only the stored checksums, as the
 * other servers do. A server that restarts meanwhile begins the comparison again, or leaves it to
 * the next scrub.
 *
 * <p>An unverified block is checked against the other replica when a host first reads it, before a
 * resync overwrites that replica, or in the background. While a replica that may have the right
 * version is unavailable, hosts can't read the block. If it were served, they could later see it
 * change without a write.
 */
@NullMarked
package io.sandrift.server.replication.repair;

import org.jspecify.annotations.NullMarked;
