/**
 * The admin API's resources for health, load, metrics, trends, capacity, alerts, events, the audit
 * log, support bundles and the dashboard's files.
 *
 * <p>The node registers these resources, and they run on the admin API's threads.
 */
@NullMarked
package io.sandrift.server.admin.monitoring;

import org.jspecify.annotations.NullMarked;
