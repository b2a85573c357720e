/**
 * Records alerts, and servers that join and leave, once for the whole cluster. One znode holds the
 * open alerts and the latest events, and is written only when they change. Every server copies the
 * events to its audit log.
 *
 * <p>Runs on {@code history}; the open alerts are read on any thread.
 */
@NullMarked
package io.sandrift.server.monitoring.alert;

import org.jspecify.annotations.NullMarked;
