/**
 * The admin API's resources for iSCSI sessions, their moves, and distribution policies.
 *
 * <p>The node registers these resources, and they run on the admin API's threads.
 */
@NullMarked
package io.sandrift.server.admin.sessions;

import org.jspecify.annotations.NullMarked;
