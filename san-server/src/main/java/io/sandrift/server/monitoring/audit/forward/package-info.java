/**
 * Gets a server's audit log off that server: forwards it to syslog receivers and webhooks, and
 * keeps a second copy at another server. Both read the log's files from a stored position, so no
 * request waits for them, and an outage only delays entries.
 *
 * <p>The thread {@code audit} follows the configuration. Each channel has a thread {@code
 * audit-forward}, the copy is sent on {@code audit-copy}, and other servers' copies are written on
 * {@code audit-keep}. It uses the audit log, the notification channels and calls between servers.
 */
@NullMarked
package io.sandrift.server.monitoring.audit.forward;

import org.jspecify.annotations.NullMarked;
