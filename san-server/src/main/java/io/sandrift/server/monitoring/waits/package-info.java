/**
 * Measures what this server's clients wait for: the link to the hosts, the link to other servers,
 * the disks and the processors. It also tells a server's own trouble from that of one host.
 *
 * <p>Called by the sampler in {@code monitoring.metrics}, on {@code load-monitor}, once in each
 * window. The probes report from event loops and I/O threads. Imports {@code net}, {@code store}
 * and the counters of {@code iscsi.session}.
 */
@NullMarked
package io.sandrift.server.monitoring.waits;

import org.jspecify.annotations.NullMarked;
