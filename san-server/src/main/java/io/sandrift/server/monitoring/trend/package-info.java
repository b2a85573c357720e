/**
 * Capacity, load and latency of the last 31 days, and the warnings about space that follow from
 * them. Each server keeps its own trend and the cluster's trend, so the cluster's trend outlives
 * any one server.
 *
 * <p>Fed on {@code load-monitor}, saved on {@code history}, read by the admin API.
 */
@NullMarked
package io.sandrift.server.monitoring.trend;

import org.jspecify.annotations.NullMarked;
