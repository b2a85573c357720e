/**
 * A server's measurements of itself: the declared metrics, counted with Dropwizard Metrics, the
 * samples that the load monitor takes of them, and their export to Prometheus and JMX.
 *
 * <p>Counting runs on the event loops and never waits. Sampling runs on {@code load-monitor}, once
 * in each window, and exporting on the admin API's threads. Sessions, partitions and the store are
 * seen through small interfaces that the node connects.
 */
@NullMarked
package io.sandrift.server.monitoring.metrics;

import org.jspecify.annotations.NullMarked;
