/**
 * Client distribution: selects the server for each client at its login, and moves established
 * sessions.
 *
 * <pre>
 *   target ──login──▶ LoginRouter ───▶ SessionLocator: is the session expected here, or elsewhere?
 *                         │
 *                         ├─▶ SlaveRole ──▶ ServerSelector: the policy of the volume's service
 *                         │       └───────▶ the master's MasterRole ──▶ its ServerSelector
 *                         │                    then its choice keeps a place, in Reservations
 *                         └─▶ ClientLinks: serve here, redirect, or relay
 *   target ──began──▶ Arrivals: tells the servers that wait for the session
 *   Balancer, Drainer or a user ──▶ SessionMover ──▶ Handover
 * </pre>
 *
 * <p>{@code Distribution} is the facade. It is created, started and closed by the node; asked by
 * the target on its event loops and by the admin API on its threads. All decisions are taken on one
 * thread, {@code distribution}; blocking ZooKeeper requests run on another thread.
 */
@NullMarked
package io.sandrift.server.distribution;

import org.jspecify.annotations.NullMarked;
