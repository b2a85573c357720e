package io.sandrift.volume.cli.backup;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.backups.BackupJobList;
import io.sandrift.volume.api.backups.BackupJobView;
import io.sandrift.volume.api.backups.BackupRequest;
import io.sandrift.volume.api.backups.BackupVerifyRequest;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.Consent;
import io.sandrift.volume.cli.NameConverter;
import io.sandrift.volume.cli.VolumeArgument;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The subcommands of {@code sandrift backup} that back volumes up now ({@code create}), check
 * stored backups ({@code verify}), accept and back up a volume that has lost data ({@code
 * accept-loss}), delete a backup ({@code delete}), free the space of deleted backups ({@code
 * collect}), and end a running job ({@code cancel}).
 */
final class BackupJobCommands {

  private BackupJobCommands() {}

  @Command(
      name = "create",
      description = {
        "Back volumes up now, all from the same point in time.",
        "",
        "The backup stays until you delete it."
      },
      footer = {"  sandrift backup create db", "  sandrift backup create db log --to offsite"})
  static final class Create implements Runnable {

    @Parameters(
        arity = "1..*",
        paramLabel = "VOLUME",
        converter = NameConverter.class,
        description = "Names of the volumes.")
    private List<VolumeName> volumes = new ArrayList<>();

    @Option(
        names = "--to",
        paramLabel = "TARGET",
        description = "Name of the target (default: the only one).")
    private @Nullable String target;

    @Option(
        names = "--accept-loss",
        description = "Also a damaged volume, which may have lost data. Its backup is marked.")
    private boolean acceptsLoss;

    @Mixin private JobOptions job = new JobOptions();
    @Mixin private BackupMixin shared = new BackupMixin();

    @Override
    public void run() {
      BackupRequest body =
          new BackupRequest(
              volumes.stream().map(VolumeName::value).toList(), acceptsLoss, job.bytesPerSecond());
      job.run(shared, BackupMixin.target(shared.orOnlyTarget(target)) + "/backups", body);
    }
  }

  @Command(
      name = "verify",
      description = {
        "Read every piece of backups, and check it. Exits with 1 if one is damaged.",
        "",
        "The next backup of the volume sends damaged pieces again."
      },
      footer = {
        "  sandrift backup verify offsite",
        "  sandrift backup verify offsite db --backup 20261221-090000-5f0c1e9a"
      })
  static final class Verify implements Runnable {

    @Parameters(index = "0", paramLabel = "TARGET", description = "Name of the target.")
    private String target = "";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "VOLUME",
        description = "Only this volume's backups.")
    private @Nullable String volume;

    @Option(names = "--backup", paramLabel = "ID", description = "Only this backup of the volume.")
    private @Nullable String backup;

    @Mixin private JobOptions job = new JobOptions();
    @Mixin private BackupMixin shared = new BackupMixin();

    @Override
    public void run() {
      BackupVerifyRequest body =
          new BackupVerifyRequest(
              Optional.ofNullable(volume), Optional.ofNullable(backup), job.bytesPerSecond());
      job.run(shared, BackupMixin.target(target) + "/verifications", body);
    }
  }

  @Command(
      name = "accept-loss",
      description = {
        "Accept a volume as it is after a loss of data, and back it up.",
        "",
        "The volume no longer counts as damaged; its snapshots still do. Its standbys then take the new backup, and those from before the loss expire by their rules."
      },
      footer = "  sandrift backup accept-loss db")
  static final class AcceptLoss implements Runnable {

    @Mixin private VolumeArgument volume = new VolumeArgument();

    @Mixin private BackupMixin shared = new BackupMixin();

    @Override
    public void run() {
      Answer<BackupJobList> answer =
          shared.connect().delete("/v1/backup-losses/" + volume, BackupJobList.class);
      shared.printResult(
          answer.json(),
          answer.value().jobs().isEmpty()
              ? "No loss of '" + volume + "' waits for a decision now."
              : "The loss is accepted, and a backup has begun; 'sandrift backup status' shows it.");
    }
  }

  @Command(
      name = "delete",
      aliases = "rm",
      description = {
        "Delete a backup. At a terminal it asks first, unless --yes is given.",
        "",
        "All other backups stay complete. The space comes back in the background."
      },
      footer = "  sandrift backup delete offsite db 20261221-090000-5f0c1e9a")
  static final class Delete implements Runnable {

    @Parameters(index = "0", paramLabel = "TARGET", description = "Name of the target.")
    private String target = "";

    @Parameters(
        index = "1",
        paramLabel = "VOLUME",
        description = "Name or id of the volume, as the list shows it.")
    private String volume = "";

    @Parameters(index = "2", paramLabel = "ID", description = "The backup.")
    private String backup = "";

    @Mixin private Consent.AtTerminal consent = new Consent.AtTerminal();

    @Mixin private BackupMixin shared = new BackupMixin();

    @Override
    public void run() {
      consent.require(() -> "Delete backup %s of '%s' for good?".formatted(backup, volume));
      shared
          .connect()
          .delete(
              BackupMixin.target(target)
                  + "/backups/"
                  + ApiPaths.encoded(volume)
                  + "/"
                  + ApiPaths.encoded(backup));
      shared.printResult(
          BackupMixin.object().put("deleted", backup), "Backup " + backup + " is deleted.");
    }
  }

  @Command(
      name = "collect",
      description = "Free the space of deleted backups now. The servers do that every hour.",
      footer = "  sandrift backup collect offsite")
  static final class Collect implements Runnable {

    @Parameters(index = "0", paramLabel = "TARGET", description = "Name of the target.")
    private String target = "";

    @Mixin private BackupMixin shared = new BackupMixin();

    @Override
    public void run() {
      AdminClient server = shared.connect();
      BackupJobView job =
          server
              .post(
                  BackupMixin.target(target) + "/collections",
                  ApiRequest.empty(),
                  BackupJobView.class)
              .value();
      JobOptions.printDone(shared, JobOptions.watch(shared, server, job));
    }
  }

  @Command(
      name = "cancel",
      description = "End a running job. A volume that was being restored stays closed.",
      footer = "  sandrift backup cancel backup-20261221-090000-5f0c1e9a")
  static final class Cancel implements Runnable {

    @Parameters(
        index = "0",
        paramLabel = "JOB",
        description = "As 'sandrift backup status' shows it.")
    private String job = "";

    @Mixin private BackupMixin shared = new BackupMixin();

    @Override
    public void run() {
      shared.connect().delete("/v1/backup-jobs/" + ApiPaths.encoded(job));
      shared.printResult(BackupMixin.object().put("cancelled", job), "The job is told to end.");
    }
  }
}
