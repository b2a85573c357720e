/**
 * Decides which messages are sent, when, and by which server. Does no I/O, so that tests run whole
 * clusters in virtual time. Starts at {@link io.sandrift.server.monitoring.notify.policy.Notifier}.
 */
@NullMarked
package io.sandrift.server.monitoring.notify.policy;

import org.jspecify.annotations.NullMarked;
