/**
 * The admin API's resources for snapshots, their sizes and their schedules.
 *
 * <p>Listed by the node; runs on the admin API's threads.
 */
@NullMarked
package io.sandrift.server.admin.snapshots;

import org.jspecify.annotations.NullMarked;
