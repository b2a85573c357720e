/**
 * Repairs the store's damaged and unverified blocks from other replicas, compares replicas during a
 * scrub, and reports which volumes and snapshots the remaining damage affects.
 *
 * <p>The node starts it, and the admin API reads its reports. It runs on its own threads.
 */
@NullMarked
package io.sandrift.server.replication.repair;

import org.jspecify.annotations.NullMarked;
