/**
 * Keeps the replicas of the partitions for which this server is primary where they belong. It adds,
 * removes, rebuilds and moves replicas, hands the primary role back to the preferred server, and
 * frees the data that removed replicas leave behind.
 *
 * <pre>
 *  maps, members, plans ──▶ ReplicaPolicy ──▶ drop, hand over ───────────────▶ ReplicaControl
 *                                 └─────────▶ ReplicaBuilder ──"space?"──▶ NewReplicaAdmission (remote)
 * </pre>
 *
 * <p>There is no coordinator, and no state except the partition maps. The node wires this package,
 * and {@code repartition} passes in its moves. It runs on its own thread, {@code reconcile}.
 */
@NullMarked
package io.sandrift.server.replication.reconcile;

import org.jspecify.annotations.NullMarked;
