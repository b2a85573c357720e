/**
 * The admin API's resources for health, load, metrics, trends, capacity, alerts, events, the audit
 * log and the dashboard's files.
 *
 * <p>Listed by the node; runs on the admin API's threads.
 */
@NullMarked
package io.sandrift.server.admin.monitoring;

import org.jspecify.annotations.NullMarked;
