/**
 * Carries out the plans that ZooKeeper holds: surveys the servers for them, hands their moves to
 * {@code reconcile}, sets the pace of joins, and tells how far a plan is. A move adds a replica and
 * drops another, also where a partition has one copy.
 *
 * <p>Wired by the node, asked by admin. Has threads of its own. Imports reconcile, replication,
 * ledger, hosted, block, peer and volume-manager; knows neither SCSI nor iSCSI.
 */
@NullMarked
package io.sandrift.server.replication.repartition;

import org.jspecify.annotations.NullMarked;
