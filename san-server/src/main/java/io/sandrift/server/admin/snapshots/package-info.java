/**
 * The admin API's resources for snapshots, their sizes and their schedules.
 *
 * <p>The node registers these resources, and they run on the admin API's threads.
 */
@NullMarked
package io.sandrift.server.admin.snapshots;

import org.jspecify.annotations.NullMarked;
