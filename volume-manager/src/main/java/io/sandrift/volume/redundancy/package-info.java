/**
 * Computes a volume's replication health: the replicas that it has and should have, the effect of
 * one more failure, and the data that a forced recovery would lose.
 *
 * <p>No I/O, and safe for all threads. The admin API gathers the servers' reports and shows the
 * results.
 */
@NullMarked
package io.sandrift.volume.redundancy;

import org.jspecify.annotations.NullMarked;
