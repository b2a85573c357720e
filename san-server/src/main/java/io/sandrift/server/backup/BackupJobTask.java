package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.Repository;
import java.util.concurrent.Executor;

/**
 * The implementation of one kind of backup job, which {@link BackupJobRunner} calls. Both methods
 * may be repeated after a failure or by the next leader, and block.
 */
interface BackupJobTask {

  /**
   * Does what remains of the job.
   *
   * @param threads for the work on pieces
   * @throws CatalogException to be called again after a pause
   * @throws RetryJobException likewise, if the work so far is of no use
   */
  void run(BackupJobControl control, BackupTarget target, Repository repository, Executor threads);

  /** Records the outcome and removes what the job has left, whether it succeeded or not. */
  void finish(BackupJob job, BackupTarget target);
}
