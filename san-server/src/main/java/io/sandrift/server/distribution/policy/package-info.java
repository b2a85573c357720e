/**
 * ★ The policies that select a server for each client, and that move sessions to balance the load.
 * Each maps a request, the system's load, its own state and the time to a decision. They use no
 * I/O, threads, ZooKeeper or clock of their own.
 *
 * <p>Load is expressed as <em>pressure</em>, where 1 means that a server is saturated.
 *
 * <p>The same classes run in the server, in tests and in the simulator. Each policy object is
 * called by one thread at a time. From the module load-monitor, only values and formulas are used.
 *
 * <p>Once a second, the master runs {@code AdaptivePolicy}, which takes these steps with its
 * default parameters:
 *
 * <ol>
 *   <li>It averages pressures over 10 s.
 *   <li>A server becomes <em>hot</em> after three seconds above 1.15 times the mean, until it falls
 *       below 1.06. Fluctuating load raises the threshold. A server 30 % below the mean is
 *       <em>cold</em>, and attracts sessions.
 *   <li>It picks the move that most lowers the higher of the two servers' pressures, if the benefit
 *       exceeds the cost. A session that causes nearly all of its server's load therefore stays,
 *       unless another server has shown that it serves better.
 *   <li>It checks the server. If moves didn't lower its pressure, it leaves that server alone for
 *       30 s, doubling each time.
 *   <li>It compares what each session got before and after. If a move hurt, that session avoids the
 *       destination for a day, unless the master changes, or its own server fails commands. No
 *       other session goes the same way for a minute, doubling each time.
 * </ol>
 *
 * <p>Nothing moves without a master. A session that waits for any of its volume's disks, or for a
 * link between servers, stays, since it would wait as long elsewhere.
 *
 * <p>A host with a zone gets the server on its own machine, or else the volume's home server if
 * that is in the zone, or else the best other server there. Sessions are balanced within the zone,
 * and leave it only while all its servers are impaired, take no sessions, or are loaded. {@code
 * SessionAffinity} has the thresholds for leaving and returning.
 */
@NullMarked
package io.sandrift.server.distribution.policy;

import org.jspecify.annotations.NullMarked;
