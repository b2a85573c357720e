/**
 * Carries out the plans for moving partitions between servers, which are stored in ZooKeeper. It
 * polls the servers for the input of planning, hands the plans' moves to {@code reconcile},
 * throttles resyncs, and reports progress. A move adds a replica and removes another, even for a
 * partition with a single replica.
 *
 * <p>The node wires this package, and the admin API queries it. It has its own threads, and knows
 * neither SCSI nor iSCSI.
 *
 * <p>While a partition with a single replica moves, its requests wait for three updates of
 * ZooKeeper.
 */
@NullMarked
package io.sandrift.server.replication.repartition;

import org.jspecify.annotations.NullMarked;
