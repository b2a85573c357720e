/**
 * Quality of service: enforces volumes' IOPS and throughput limits, and measures their traffic.
 * Commands and bytes are counted at the servers that have a volume's sessions. These servers divide
 * the limit by demand, without a coordinator.
 *
 * <p>Called by sessions on their event loops, and by the admin API. Its own work runs on the thread
 * {@code qos}.
 */
@NullMarked
package io.sandrift.server.iscsi.qos;

import org.jspecify.annotations.NullMarked;
