/**
 * The admin API's resources for backups: targets, schedules, jobs and standby volumes.
 *
 * <p>Called on the API's threads, which may wait for ZooKeeper and for a target. The work is done
 * by {@code backup}.
 */
@NullMarked
package io.sandrift.server.admin.backups;

import org.jspecify.annotations.NullMarked;
