/**
 * Formats an alert notification, and delivers it by SMTP or HTTP. Calls block for a bounded time,
 * on any thread. No error message contains a channel's secret.
 */
@NullMarked
package io.sandrift.server.monitoring.notify.transport;

import org.jspecify.annotations.NullMarked;
