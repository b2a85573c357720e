/**
 * ★ The policies that select a server for each client, and that move sessions to balance the load.
 * Each maps a request, the system's load, its own state and the time to a decision. They use no
 * I/O, threads, ZooKeeper or clock of their own.
 *
 * <p>Load is expressed as <em>pressure</em>, where 1 means that a server is saturated.
 *
 * <p>The same classes run in the server, in tests and in the simulator. Each policy object is
 * called by one thread at a time. From the module load-monitor, only values and formulas are used.
 */
@NullMarked
package io.sandrift.server.distribution.policy;

import org.jspecify.annotations.NullMarked;
