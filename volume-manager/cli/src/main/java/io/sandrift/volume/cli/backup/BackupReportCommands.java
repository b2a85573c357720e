package io.sandrift.volume.cli.backup;

import static io.sandrift.volume.cli.Cells.size;
import static io.sandrift.volume.cli.Cells.sizeIfKnown;

import io.sandrift.volume.api.backups.BackupJobView;
import io.sandrift.volume.api.backups.BackupList;
import io.sandrift.volume.api.backups.BackupStatusView;
import io.sandrift.volume.api.backups.BackupTargetView;
import io.sandrift.volume.api.backups.BackupView;
import io.sandrift.volume.api.backups.StandbyView;
import io.sandrift.volume.api.operations.OperationView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.LabelArguments;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The subcommands of {@code sandrift backup} that only report: {@code status} shows each volume's
 * newest backup and the running jobs, and {@code list} lists the backups that are stored at a
 * backup target.
 */
final class BackupReportCommands {

  private BackupReportCommands() {}

  static String age(@Nullable Instant time) {
    if (time == null) {
      return "never";
    }
    Duration age = Duration.between(time, Instant.now());
    return Words.rounded(age.abs()) + (age.toMinutes() < 0 ? " in the future" : " ago");
  }

  @Command(
      name = "status",
      description =
          "Show each volume's newest backup and last verification, standby volumes, and running jobs.",
      footer = {"  sandrift backup status", "  sandrift backup status -o json"})
  static final class Status implements Runnable {

    @Mixin private BackupMixin shared = new BackupMixin();

    @Override
    public void run() {
      Answer<BackupStatusView> status = BackupMixin.status(shared.connect());
      shared.print(status, Status::volumes);
      if (shared.isTable()) {
        for (BackupTargetView target : status.value().targets()) {
          if (target.lastError() != null) {
            shared.warn(
                "the collection at '" + target.name() + "' has failed: " + target.lastError());
          }
        }
        shared.section(jobs(status.value()));
      }
    }

    private static TextTable jobs(BackupStatusView status) {
      TextTable table = TextTable.headed("JOB", "SERVER", "DETAIL");
      for (BackupJobView job : status.jobs()) {
        OperationView operation = job.operation();
        OperationView.BackupWork work = operation.backupWork();
        table.row(operation.id(), work == null ? "" : work.server(), operation.detail());
      }
      return table;
    }

    private static TextTable volumes(BackupStatusView status) {
      TextTable table =
          TextTable.headed("VOLUME", "TARGET", "EVERY", "NEWEST", "VERIFIED", "STATE");
      Set<String> shown = new HashSet<>();
      for (BackupStatusView.VolumeHealth each : status.volumes()) {
        shown.add(each.coverage().volume());
        addRow(table, each.coverage(), state(each));
      }
      status.paused().forEach(each -> addRow(table, each, "starts at promotion"));
      for (StandbyView each : status.standbys()) {
        table.row(
            each.volume(),
            each.target(),
            "-",
            age(each.taken()),
            "-",
            "standby"
                + (each.behind() == null ? "" : "; behind: " + each.behind())
                + (each.lastError() == null ? "" : "; failing: " + each.lastError()));
      }
      for (String name : status.withoutBackup()) {
        if (!shown.contains(name)) {
          table.row(name, "-", "-", "never", "never", "no backup");
        }
      }
      return table;
    }

    private static void addRow(TextTable table, BackupStatusView.Coverage volume, String state) {
      table.row(
          volume.volume(),
          volume.target(),
          Objects.toString(volume.every(), "-"),
          age(volume.taken()),
          age(volume.verified()),
          state);
    }

    private static String state(BackupStatusView.VolumeHealth volume) {
      StringJoiner state =
          new StringJoiner("; ")
              .setEmptyValue(volume.coverage().newest() == null ? "no backup yet" : "ok");
      if (volume.loss()) {
        state.add("may have lost data since a backup");
      }
      if (volume.overdue()) {
        state.add("overdue");
      }
      if (volume.damaged() > 0) {
        state.add(Words.counted(volume.damaged(), "damaged backup"));
      }
      if (volume.lastError() != null) {
        state.add("failing: " + volume.lastError());
      }
      return state.toString();
    }
  }

  @Command(
      name = "list",
      aliases = "ls",
      description = {
        "List the backups at a target, whichever cluster made them.",
        "",
        "DATA is the size without zeros, and ADDED the part that differs from the backup before."
      },
      footer = {
        "  sandrift backup list offsite",
        "  sandrift backup list offsite --label team=web",
        "  sandrift backup list offsite db -o json"
      })
  static final class Listing implements Runnable {

    @Parameters(
        index = "0",
        arity = "0..1",
        paramLabel = "TARGET",
        description = "Name of the target; needed if there are several.")
    private @Nullable String target;

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "VOLUME",
        description = "Only this volume's backups.")
    private @Nullable String volume;

    @Option(names = "--label", paramLabel = "SELECTOR", description = LabelArguments.SELECTOR)
    private List<String> labels = new ArrayList<>();

    @Mixin private BackupMixin shared = new BackupMixin();

    @Override
    public void run() {
      StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
      if (volume != null) {
        query.add("volume=" + ApiPaths.encoded(volume));
      }
      if (!labels.isEmpty()) {
        query.add("label=" + ApiPaths.encoded(String.join(",", labels)));
      }
      Answer<BackupList> answer =
          shared
              .connect()
              .withTimeout(BackupMixin.READ_TIMEOUT)
              .get(
                  BackupMixin.target(shared.orOnlyTarget(target)) + "/backups" + query,
                  BackupList.class);
      shared.print(answer, Listing::table);
      shared.warnAll(answer.value().warnings());
    }

    private static TextTable table(BackupList list) {
      TextTable table =
          TextTable.headed(
              "VOLUME", "BACKUP", "TAKEN", "SIZE", "DATA", "ADDED", "VERIFIED", "NOTES", "LABELS");
      Map<String, Set<String>> idsByName = new HashMap<>();
      for (BackupView backup : list.backups()) {
        idsByName.computeIfAbsent(backup.volume(), name -> new HashSet<>()).add(backup.volumeId());
      }
      for (BackupView backup : list.backups()) {
        String notes = notes(backup, idsByName.getOrDefault(backup.volume(), Set.of()).size() > 1);
        BackupView.Details details = backup.details();
        if (details == null) {
          table.row(backup.volume(), backup.id(), "-", "-", "-", "-", "never", notes, "");
        } else {
          table.row(
              backup.volume(),
              backup.id(),
              details.taken().toString(),
              size(details.sizeBytes()),
              sizeIfKnown(details.heldBytes()),
              sizeIfKnown(details.addedBytes()),
              age(details.verified()),
              notes,
              LabelArguments.shown(details.labels()));
        }
      }
      return table;
    }

    private static String notes(BackupView backup, boolean isNameShared) {
      StringJoiner notes = new StringJoiner("; ");
      Optional<BackupView.Details> details = Optional.ofNullable(backup.details());
      if (backup.damage() != null) {
        notes.add("damaged: " + backup.damage());
      } else if (details.filter(BackupView.Details::scheduled).isPresent()) {
        notes.add("scheduled");
      }
      details
          .map(BackupView.Details::lossAfter)
          .ifPresent(id -> notes.add("may lack data lost after " + id));
      if (backup.incomplete()) {
        notes.add("its group is incomplete");
      }
      details
          .map(BackupView.Details::lockedUntil)
          .map(until -> (until.isAfter(Instant.now()) ? "locked until " : "lock ended ") + until)
          .ifPresent(notes::add);
      details.map(BackupView.Details::renamedTo).ifPresent(name -> notes.add("renamed to " + name));
      if (isNameShared) {
        notes.add("volume " + backup.volumeId());
      }
      return notes.toString();
    }
  }
}
