package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.retention.GarbageCollection;
import io.sandrift.volume.backup.retention.TargetLedger;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The job that runs garbage collection at a backup target, to free the space of deleted and failed
 * backups.
 */
final class GarbageCollectionTask implements BackupJobTask {

  /** A sweep's requests grow with all that is kept, and S3 charges for each. */
  private static final Duration S3_SWEEP_PAUSE = Duration.ofDays(1);

  private final BackupContext host;
  private final BackupTables tables;
  private final BackupTargets targets;

  GarbageCollectionTask(BackupContext host, BackupTables tables, BackupTargets targets) {
    this.host = host;
    this.tables = tables;
    this.targets = targets;
  }

  @Override
  public void run(
      BackupJobControl control, BackupTarget target, Repository repository, Executor threads) {
    TargetLedger.Store ledger = tables.ledger(target);
    // A former leader may have registered after its job had ended.
    Set<String> ended =
        ledger.read().users().values().stream()
            .map(TargetLedger.User::job)
            .filter(tables::hasEnded)
            .collect(Collectors.toSet());
    ledger.update(before -> before.release(ended::contains));
    try {
      GarbageCollection collection =
          new GarbageCollection(
              repository, ledger, targets.cluster(), threads, GarbageCollection.MAX_MARKS);
      Duration pause = target.location().needsCredentials() ? S3_SWEEP_PAUSE : Duration.ZERO;
      long deleted =
          collection.run(
              host.clock().instant(), control.job().order().by().isEmpty() ? pause : null);
      long forbidden = collection.forbiddenObjects();
      String advice = repository.adviceOnVersions();
      control.conclude(
          Words.counted(deleted, "unused object")
              + " deleted"
              + (forbidden == 0 ? "" : "; locks or the credentials keep " + forbidden + " more")
              + (advice.isEmpty() ? "" : "; " + advice));
    } catch (GarbageCollection.OvertakenException e) {
      control.pause(ThreadLocalRandom.current().nextLong(TimeUnit.SECONDS.toNanos(5)));
      throw new RetryJobException(String.valueOf(e.getMessage()), e);
    }
  }

  @Override
  public void finish(BackupJob job, BackupTarget target) {
    if (!job.failure().equals(BackupJob.CANCELLED)) {
      tables
          .targets()
          .update(target.name(), stored -> stored.map(its -> its.collected(job.failure())));
    }
  }
}
