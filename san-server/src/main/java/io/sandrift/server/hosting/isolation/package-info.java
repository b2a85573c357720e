/**
 * Drops iSCSI sessions when this server is cut off, its disk hangs, or it is on the losing side of
 * a network split. Otherwise it would answer the initiators' pings but not their commands, and they
 * would never fail over to another server. {@link
 * io.sandrift.server.hosting.isolation.UnresponsiveServers} keeps new partitions away from dead
 * servers.
 *
 * <p>This only shortens outages: leases and epochs keep the data safe in any case. The node wires
 * this package, which runs on the thread {@code isolation}.
 *
 * <p><b>Network splits.</b> A <em>side</em> is a group of servers that can reach each other, and a
 * record in ZooKeeper names the side that keeps serving. Beyond the rules in
 * docs/explanations/failures.md, these hold:
 *
 * <ul>
 *   <li>A server that can't reach one other server is preferred to one that can't reach several. If
 *       connections are refused, and not just silent, either side may be first.
 *   <li>If no side has all of a volume, servers of several sides that reach each other can serve
 *       it: with a-c and b-d cut, b and c serve what only they have together. Failing that, only a
 *       server that reaches all the copies serves it.
 *   <li>If links of different servers fail while some of them lose ZooKeeper, a volume can stop
 *       although such a group had all of it. That happens in about 1 of 1,000 simulated sets of
 *       cuts.
 *   <li>A side that isn't preferred can't tell a cut from a power failure. If it can't reach
 *       several servers, it waits 9 s for them, unless their ports are closed.
 *   <li>Servers that have lacked ZooKeeper for 10 s hand their primary roles to servers that have
 *       it. They also stop serving the volumes that the unreachable servers could serve. So while
 *       ZooKeeper is down for all, the other sessions continue.
 *   <li>A server that is cut off keeps its sessions and the group portal if it has the only in-sync
 *       copy of at least half of its replicated partitions.
 *   <li>If a pair shares one network with its hosts, only the hosts' answers show whose port drops
 *       large frames. Without those answers, the wrong server may keep serving.
 * </ul>
 *
 * <p><b>A hung data directory.</b> Other copies take over after 1 s, or after 30 s if only a sync
 * hangs. The server releases the group portal, and drops its sessions only if it has replicated
 * volumes.
 */
@NullMarked
package io.sandrift.server.hosting.isolation;

import org.jspecify.annotations.NullMarked;
