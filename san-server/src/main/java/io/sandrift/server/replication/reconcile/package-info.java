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
 *
 * <p>{@code ServerRanking} orders the servers for every new copy, by their gossiped figures. The
 * chosen server checks its own figures before it admits the copy. {@code ResyncAdmission} holds a
 * resync back while the data that its volume lacks don't fit. When a write is refused for lack of
 * space, {@code SpaceRequests} asks the partition's servers to free some.
 *
 * <p>A disk sends two rebuilt partitions at a time, and takes two, as long as all that arrive at a
 * server would together fit on its emptiest disk. A server whose copies were rebuilt no longer
 * counts towards an outage.
 */
@NullMarked
package io.sandrift.server.replication.reconcile;

import org.jspecify.annotations.NullMarked;
