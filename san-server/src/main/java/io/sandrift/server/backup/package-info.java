/**
 * Makes, verifies, deletes and restores backups as jobs, and keeps standby volumes up to date.
 *
 * <p>The admin API calls {@link io.sandrift.server.backup.Backups}. The first server queues
 * scheduled jobs on {@code backup-schedules}. Every server leads some jobs on {@code
 * backup-jobs-*}, and continues those of a lost server. All state is in ZooKeeper and at the
 * targets; the format and the transfers are in {@code io.sandrift.volume.backup}.
 */
@NullMarked
package io.sandrift.server.backup;

import org.jspecify.annotations.NullMarked;
