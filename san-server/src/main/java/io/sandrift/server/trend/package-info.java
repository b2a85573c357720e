/**
 * Capacity, load and latency of the last 31 days. Each server keeps its own trend and the
 * cluster's, in two files of fixed size, so the cluster's outlives any one server.
 *
 * <p>Fed on {@code load-monitor}, saved on {@code history}, read by the admin API. Imports
 * load-monitor and admin.
 */
@NullMarked
package io.sandrift.server.trend;

import org.jspecify.annotations.NullMarked;
