/**
 * Has the blocks that the store finds damaged mended from other replicas, and says which volumes
 * and snapshots the rest belong to.
 *
 * <p>Started by the node, with one thread of its own; read by the admin API. Imports the store and
 * replication.
 */
@NullMarked
package io.sandrift.server.replication.repair;

import org.jspecify.annotations.NullMarked;
