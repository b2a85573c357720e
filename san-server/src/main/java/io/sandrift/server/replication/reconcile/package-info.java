/**
 * Keeps the replicas of the partitions that this server leads where they belong: grows, shrinks,
 * rebuilds and moves them, and gives the lead back. Frees what dropped replicas leave behind.
 *
 * <pre>
 *  maps, members, plans ──▶ ReplicaPolicy ──▶ drop, hand over ───────────────▶ ReplicaControl
 *                                 └─────────▶ ReplicaBuilder ──"room?"──▶ NewReplicaAdmission (remote)
 * </pre>
 *
 * <p>There is no coordinator, and no state but the maps. Wired by the node; {@code repartition}
 * hands in its moves. Runs on {@code reconcile}, a thread of its own.
 */
@NullMarked
package io.sandrift.server.replication.reconcile;

import org.jspecify.annotations.NullMarked;
