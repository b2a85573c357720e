/**
 * The admin API's resources for sessions, their moves, and distribution policies.
 *
 * <p>Listed by the node; runs on the admin API's threads.
 */
@NullMarked
package io.sandrift.server.admin.sessions;

import org.jspecify.annotations.NullMarked;
