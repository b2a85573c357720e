/**
 * Repairs the store's damaged blocks from other replicas, and reports which volumes and snapshots
 * the remaining damage affects.
 *
 * <p>Started by the node, with one thread of its own; read by the admin API.
 */
@NullMarked
package io.sandrift.server.replication.repair;

import org.jspecify.annotations.NullMarked;
