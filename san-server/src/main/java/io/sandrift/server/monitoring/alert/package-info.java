/**
 * Alerts, and servers that come and go, each recorded once for the cluster. One znode holds the
 * open alerts and the last events, and is written only when they change. Every server copies the
 * events to its audit log.
 *
 * <p>Runs on {@code history}; the open alerts are read on any thread. Imports audit, admin and the
 * lower modules.
 */
@NullMarked
package io.sandrift.server.monitoring.alert;

import org.jspecify.annotations.NullMarked;
