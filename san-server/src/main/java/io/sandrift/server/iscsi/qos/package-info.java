/**
 * Quality of service: enforces volumes' IOPS and throughput limits, and measures their traffic.
 * Commands and bytes are counted at the servers that have a volume's sessions. These servers divide
 * the limit by demand, without a coordinator.
 *
 * <p>Called by sessions on their event loops, and by the admin API. Its own work runs on the thread
 * {@code qos}.
 *
 * <p>A server queues about one second's worth of commands for each session, and the rest wait at
 * the host. Commands that were admitted before a limit was lowered may wait longer.
 */
@NullMarked
package io.sandrift.server.iscsi.qos;

import org.jspecify.annotations.NullMarked;
