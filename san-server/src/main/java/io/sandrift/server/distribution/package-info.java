/**
 * Client distribution: selects the server for each client at its login, and moves established
 * sessions between servers.
 *
 * <pre>
 *   target ──login──▶ LoginRouter ───▶ SessionLocator: is the session expected here, or elsewhere?
 *                         │
 *                         ├─▶ SlaveRole ──▶ ServerSelector: the policy of the volume's service
 *                         │       └───────▶ the master's MasterRole ──▶ its ServerSelector
 *                         │                    the selected server reserves, in LoginReservations
 *                         └─▶ ClientLinks: serve here, redirect, or relay
 *   target ──began──▶ SessionArrivals: tells the servers that wait for the session
 *   SessionBalancer, SessionDrainer or a user ──▶ SessionMover ──▶ SessionHandover
 * </pre>
 *
 * <p>Two roles recur here. The <em>master</em> is the elected server that balances sessions and,
 * under some policies, selects the server for every login. An <em>intake</em> is the server that
 * takes all new clients of a type of service under the {@code intake} policy.
 *
 * <p>{@code Distribution} is the facade. The node creates, starts and closes it. The iSCSI target
 * calls it on its event loops, and the admin API on its own threads. All decisions are made on one
 * thread, {@code distribution}; blocking ZooKeeper requests run on another thread.
 */
@NullMarked
package io.sandrift.server.distribution;

import org.jspecify.annotations.NullMarked;
