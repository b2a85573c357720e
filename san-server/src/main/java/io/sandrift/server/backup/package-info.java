/**
 * Creates, verifies, deletes and restores off-site backups as resumable jobs, and keeps standby
 * volumes up to date. A backup target is an S3 bucket or a directory. A standby volume applies each
 * new backup of another volume, for disaster recovery.
 *
 * <p>The admin API calls {@link io.sandrift.server.backup.Backups}. The first server queues
 * scheduled jobs on {@code backup-schedules}. Every server runs some jobs, as their leader, on
 * {@code backup-jobs-*}, and continues those of a lost server. All state is in ZooKeeper and at the
 * targets; the format and the transfers are in {@code io.sandrift.volume.backup}.
 *
 * <p>A write of a root may arrive late, and replace the root that a later leader of the job has
 * written. So a leader first saves the root's tree in the job, and a later leader that arrives at
 * another tree fails the backup. That happens if the volume has lost data meanwhile, or the base
 * was found damaged or has lost its snapshot.
 */
@NullMarked
package io.sandrift.server.backup;

import org.jspecify.annotations.NullMarked;
