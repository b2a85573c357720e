/**
 * Keeps the replicas of the partitions that this server leads where they belong: grows, shrinks,
 * rebuilds and moves them, and gives the lead back. Frees what dropped replicas leave behind.
 *
 * <pre>
 *  maps, members, plans ──▶ ReplicaPolicy ──▶ drop, hand over ───────────────▶ ReplicaControl
 *                                 └─────────▶ Builds ──"is there room?"──▶ Admission, at the other
 * </pre>
 *
 * <p>There is no coordinator, and no state but the maps. Wired by the node; {@code repartition}
 * hands in its moves. Runs on {@code reconcile}, a thread of its own. Imports replication, hosted,
 * block, peer and volume-manager.
 */
@NullMarked
package io.sandrift.server.replication.reconcile;

import org.jspecify.annotations.NullMarked;
