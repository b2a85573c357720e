/**
 * Carries out the plans stored in ZooKeeper: surveys the servers for them, hands their moves to
 * {@code reconcile}, sets the pace of resyncs, and reports progress. A move adds a replica and
 * drops another, even for a partition with a single replica.
 *
 * <p>Wired by the node, queried by admin. Has threads of its own, and knows neither SCSI nor iSCSI.
 */
@NullMarked
package io.sandrift.server.replication.repartition;

import org.jspecify.annotations.NullMarked;
