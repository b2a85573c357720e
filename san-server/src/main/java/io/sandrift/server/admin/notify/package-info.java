/**
 * The admin API's resources for alert notifications, under {@code /v1/notifications}: channels and
 * silences.
 *
 * <p>They run on the admin API's threads.
 */
@NullMarked
package io.sandrift.server.admin.notify;

import org.jspecify.annotations.NullMarked;
