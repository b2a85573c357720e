package io.sandrift.volume.cli.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.backups.BackupJobView;
import io.sandrift.volume.api.backups.BackupView;
import io.sandrift.volume.api.operations.OperationView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.OperationWatch;
import io.sandrift.volume.cli.RateConverter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options {@code --rate} and {@code --no-wait} of the commands that start a backup, restore or
 * verification job. Also starts the job, and shows its progress.
 */
final class JobOptions {

  @Option(
      names = "--rate",
      paramLabel = "RATE",
      converter = RateConverter.class,
      description = "Rate limit, such as 50MiB/s. Jobs also slow down when they delay hosts' I/O.")
  private @Nullable ByteSize rate;

  @Option(
      names = "--no-wait",
      description = "Return at once; 'sandrift backup status' shows the job.")
  private boolean isDetached;

  /** 0 for no limit. */
  long bytesPerSecond() {
    return rate == null ? 0 : rate.bytes();
  }

  void run(BulkRestore restores, boolean skipsDamage) {
    restores.begin(skipsDamage, bytesPerSecond());
    if (!isDetached) {
      restores.await();
    }
  }

  void run(BackupMixin shared, String path, ApiRequest body) {
    AdminClient server = shared.connect();
    Answer<BackupJobView> answer =
        server.withTimeout(BackupMixin.READ_TIMEOUT).post(path, body, BackupJobView.class);
    BackupJobView job = answer.value();
    if (job.from() != null) {
      shared.note(taking(job.from()));
    }
    if (job.before() != null) {
      shared
          .err()
          .printf(
              "The state before is kept; 'sandrift snapshot rollback %s' returns to it.%n",
              job.before())
          .flush();
    }
    shared.warnAll(job.warnings());
    if (isDetached) {
      shared.printResult(answer.json(), "Began " + job.operation().id() + ".");
      return;
    }
    Answer<OperationView> done = watch(shared, server, job);
    if (job.before() != null) {
      ((ObjectNode) done.json()).put("before", job.before());
    }
    printDone(shared, done);
  }

  private static String taking(BackupView backup) {
    BackupView.Details details = backup.details();
    String renamedTo = details == null ? null : details.renamedTo();
    return "Taking backup %s of '%s'%s, made %s."
        .formatted(
            backup.id(),
            backup.volume(),
            renamedTo == null ? "" : " (renamed to '" + renamedTo + "')",
            BackupReportCommands.age(details == null ? null : details.taken()));
  }

  static Answer<OperationView> watch(BackupMixin shared, AdminClient server, BackupJobView job) {
    return new OperationWatch(server, shared.err())
        .untilDone(job.operation().links().getOrDefault("self", ""));
  }

  static void printDone(BackupMixin shared, Answer<OperationView> job) {
    OperationView.BackupWork work = job.value().backupWork();
    String backup = work == null ? null : work.backup();
    shared.printResult(job.json(), backup == null ? "Done." : "Backup " + backup + " is complete.");
  }
}
