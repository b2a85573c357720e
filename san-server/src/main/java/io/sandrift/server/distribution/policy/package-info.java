/**
 * ★ Who is served where: the policies. Pure: (request, system load, own state, time) → decision; no
 * I/O, no threads, no ZooKeeper, no clock of their own.
 *
 * <p>The same classes run in the server, in tests and in the simulator. Called by distribution, on
 * one thread at a time for each policy object. Imports load-monitor's values and formulas only
 * (view, sample, pressure, the pace of the gossip, a node's mean, server ids), and volume.text.
 */
@NullMarked
package io.sandrift.server.distribution.policy;

import org.jspecify.annotations.NullMarked;
