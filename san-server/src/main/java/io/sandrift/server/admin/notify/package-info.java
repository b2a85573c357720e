/**
 * The admin API's channels and silences, under {@code /v1/notifications}.
 *
 * <p>Runs on Jetty's threads.
 */
@NullMarked
package io.sandrift.server.admin.notify;

import org.jspecify.annotations.NullMarked;
