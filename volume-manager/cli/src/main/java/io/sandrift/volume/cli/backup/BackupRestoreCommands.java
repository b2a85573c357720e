package io.sandrift.volume.cli.backup;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.backups.BackupJobView;
import io.sandrift.volume.api.backups.BackupRestoreRequest;
import io.sandrift.volume.api.backups.StandbyView;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.LabelArguments;
import io.sandrift.volume.cli.NameConverter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The subcommands of {@code sandrift backup} that restore data. {@code restore} restores backups
 * into new or existing volumes. {@code follow} creates a standby volume, which is closed to hosts
 * and receives each new backup of another volume. {@code promote} ends that, and opens the standby
 * volume to hosts.
 */
final class BackupRestoreCommands {

  private BackupRestoreCommands() {}

  /** The options that a restore and a standby volume share. */
  static final class Source {

    @Parameters(index = "0", paramLabel = "TARGET", description = "Name of the target.")
    private String target = "";

    @Option(
        names = "--as",
        paramLabel = "NAME",
        converter = NameConverter.class,
        description = "Name of the new volume, if not the original's.")
    private @Nullable VolumeName as;

    @Option(
        names = "--accept-loss",
        description = "Also a backup that follows a loss of data. The volume is marked as damaged.")
    private boolean acceptsLoss;

    String path() {
      return BackupMixin.target(target) + "/restores";
    }

    @Nullable String newName() {
      return as == null ? null : as.value();
    }
  }

  @Command(
      name = "restore",
      description = {
        "Restore a backup as a new volume or into an existing one, or restore all volumes.",
        "",
        "Hosts are kept out until it is complete. After a failure, the same command fetches only what is missing."
      },
      footer = {
        "  sandrift backup restore offsite db",
        "  sandrift backup restore offsite db --backup 20261221-090000-5f0c1e9a --as db-test",
        "  sandrift backup restore offsite db --into db",
        "  sandrift backup restore offsite --all --dry-run",
        "  sandrift backup restore offsite --label tier=gold"
      })
  static final class Restore implements Runnable {

    @Mixin private Source source = new Source();

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "VOLUME",
        description = "Name or id of the volume that was backed up.")
    private String volume = "";

    @Option(
        names = "--into",
        paramLabel = "NAME",
        converter = NameConverter.class,
        description = "Overwrite this existing volume, after a snapshot. Detach its hosts first.")
    private @Nullable VolumeName into;

    @Option(
        names = "--force",
        description =
            "With --into: cut off hosts that have the volume. One that logs in again with its file system still mounted will damage it.")
    private boolean isForced;

    @Option(names = "--all", description = "Every volume that this cluster lacks.")
    private boolean isAll;

    @Option(names = "--label", paramLabel = "SELECTOR", description = LabelArguments.SELECTOR)
    private List<String> labels = new ArrayList<>();

    @Option(
        names = "--dry-run",
        description = "With --all or --label: only show what would be restored.")
    private boolean isDryRun;

    @Option(names = "--backup", paramLabel = "ID", description = "This backup, not the newest.")
    private @Nullable String backup;

    @Option(
        names = "--skip-damaged",
        description = "Restore damaged pieces as zeros, and list them.")
    private boolean skipsDamage;

    @Mixin private JobOptions job = new JobOptions();
    @Mixin private BackupMixin shared = new BackupMixin();

    @Override
    public void run() {
      boolean isBulk = isAll || !labels.isEmpty();
      refuse(isBulk != volume.isEmpty(), "name one volume, or say --all or --label");
      refuse(
          isBulk && (backup != null || source.as != null || into != null),
          "--backup, --as and --into are for one volume");
      refuse(isDryRun && !isBulk, "--dry-run needs --all or --label");
      refuse(into != null && source.as != null, "give --as or --into, not both");
      refuse(isForced && into == null, "--force needs --into");
      if (isBulk) {
        BulkRestore restores =
            new BulkRestore(shared, source.path(), String.join(",", labels), source.acceptsLoss);
        if (!isDryRun) {
          job.run(restores, skipsDamage);
        }
        restores.report();
        return;
      }
      job.run(
          shared,
          source.path(),
          new BackupRestoreRequest(
              volume,
              Optional.ofNullable(backup),
              source.newName(),
              into == null ? null : into.value(),
              isForced,
              /* standby= */ false,
              skipsDamage,
              source.acceptsLoss,
              job.bytesPerSecond()));
    }

    private void refuse(boolean isWrong, String advice) {
      if (isWrong) {
        throw shared.misuse(advice);
      }
    }
  }

  @Command(
      name = "follow",
      description = {
        "Make a standby volume, which takes each new backup of a volume.",
        "",
        "Hosts are kept out until 'sandrift backup promote'. Deleting the volume ends it."
      },
      footer = "  sandrift backup follow offsite db")
  static final class Follow implements Runnable {

    @Mixin private Source source = new Source();

    @Parameters(
        index = "1",
        paramLabel = "VOLUME",
        description = "Name or id of the volume that was backed up.")
    private String volume = "";

    @Mixin private JobOptions job = new JobOptions();
    @Mixin private BackupMixin shared = new BackupMixin();

    @Override
    public void run() {
      job.run(
          shared,
          source.path(),
          new BackupRestoreRequest(
              volume,
              /* backup= */ Optional.empty(),
              source.newName(),
              /* into= */ null,
              /* force= */ false,
              /* standby= */ true,
              /* skipDamaged= */ false,
              source.acceptsLoss,
              job.bytesPerSecond()));
    }
  }

  @Command(
      name = "promote",
      description = {
        "Open a standby volume to hosts, and stop following.",
        "",
        "If the target answers, and has a newer backup, that is applied first.",
        "Volumes that were backed up together get their last common backup."
      },
      footer = {"  sandrift backup promote db", "  sandrift backup promote db --now"})
  static final class Promote implements Runnable {

    @Parameters(
        index = "0",
        paramLabel = "VOLUME",
        converter = NameConverter.class,
        description = "Name of the standby volume.")
    private @Nullable VolumeName volume;

    @Option(names = "--now", description = "Use the last backup that has arrived in full.")
    private boolean isNow;

    @Option(
        names = "--force",
        description =
            "Also if the rest of its group can't have the same backup, so that their data may not fit together.")
    private boolean isForced;

    @Mixin private BackupMixin shared = new BackupMixin();

    @Override
    public void run() {
      AdminClient server = shared.connect().withTimeout(BackupMixin.READ_TIMEOUT);
      String path =
          "/v1/backup-standbys/"
              + volume
              + "/promotion?now="
              + isNow
              + (isForced ? "&force=true" : "");
      // The answer is a job while a newer backup must be applied, and the standby volume after
      // that.
      Answer<BackupJobView> answer = server.post(path, ApiRequest.empty(), BackupJobView.class);
      while (!answer.value().operation().links().isEmpty()) {
        shared.warn("a newer backup is applied first; --now doesn't wait for it");
        JobOptions.watch(shared, server, answer.value());
        answer = server.post(path, ApiRequest.empty(), BackupJobView.class);
      }
      StandbyView standby = Answer.of(answer.json(), StandbyView.class).value();
      shared.warnAll(standby.warnings());
      if (standby.behind() != null) {
        shared.warn("the standby was behind: " + standby.behind());
      }
      if (standby.lastError() != null) {
        shared.warn("there may be a newer backup: " + standby.lastError());
      }
      shared.printResult(
          answer.json(),
          "Volume '%s' is open to hosts, and equals backup %s of %s, made %s."
              .formatted(
                  volume,
                  standby.backup(),
                  standby.taken(),
                  BackupReportCommands.age(standby.taken())));
    }
  }
}
