package io.sandrift.volume.cli.backup;

import static io.sandrift.volume.cli.Cells.sizeIfKnown;

import com.fasterxml.jackson.databind.JsonNode;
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

  static String age(JsonNode time) {
    if (!time.isTextual()) {
      return "never";
    }
    Duration age = Duration.between(Instant.parse(time.asText()), Instant.now());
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
      JsonNode status = shared.connect().get(BackupMixin.STATUS);
      shared.print(status, () -> volumes(status));
      if (shared.isTable()) {
        for (JsonNode target : status.path("targets")) {
          if (target.has("lastError")) {
            shared.warn(
                "the collection at '"
                    + target.path("name").asText()
                    + "' has failed: "
                    + target.path("lastError").asText());
          }
        }
        TextTable jobs = TextTable.headed("JOB", "SERVER", "DETAIL");
        status
            .path("jobs")
            .forEach(
                job ->
                    jobs.row(
                        job.path("id").asText(),
                        job.path("server").asText(),
                        job.path("detail").asText()));
        shared.section(jobs);
      }
    }

    private static TextTable volumes(JsonNode status) {
      TextTable table =
          TextTable.headed("VOLUME", "TARGET", "EVERY", "NEWEST", "VERIFIED", "STATE");
      Set<String> shown = new HashSet<>();
      for (JsonNode each : status.path("volumes")) {
        shown.add(each.path("volume").asText());
        addRow(table, each, state(each));
      }
      status.path("paused").forEach(each -> addRow(table, each, "starts at promotion"));
      for (JsonNode each : status.path("standbys")) {
        table.row(
            each.path("volume").asText(),
            each.path("target").asText(),
            "-",
            age(each.path("taken")),
            "-",
            "standby"
                + (each.has("behind") ? "; behind: " + each.path("behind").asText() : "")
                + (each.has("lastError") ? "; failing: " + each.path("lastError").asText() : ""));
      }
      for (JsonNode name : status.path("withoutBackup")) {
        if (!shown.contains(name.asText())) {
          table.row(name.asText(), "-", "-", "never", "never", "no backup");
        }
      }
      return table;
    }

    private static void addRow(TextTable table, JsonNode volume, String state) {
      table.row(
          volume.path("volume").asText(),
          volume.path("target").asText(),
          volume.path("every").asText("-"),
          age(volume.path("taken")),
          age(volume.path("verified")),
          state);
    }

    private static String state(JsonNode volume) {
      StringJoiner state =
          new StringJoiner("; ").setEmptyValue(volume.has("newest") ? "ok" : "no backup yet");
      if (volume.path("loss").asBoolean()) {
        state.add("may have lost data since a backup");
      }
      if (volume.path("overdue").asBoolean()) {
        state.add("overdue");
      }
      if (volume.path("damaged").asInt() > 0) {
        state.add(Words.counted(volume.path("damaged").asInt(), "damaged backup"));
      }
      if (volume.has("lastError")) {
        state.add("failing: " + volume.path("lastError").asText());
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
      JsonNode answer =
          shared
              .connect()
              .withTimeout(BackupMixin.READ_TIMEOUT)
              .get(BackupMixin.target(shared.orOnlyTarget(target)) + "/backups" + query);
      TextTable table =
          TextTable.headed(
              "VOLUME", "BACKUP", "TAKEN", "SIZE", "DATA", "ADDED", "VERIFIED", "NOTES", "LABELS");
      Map<String, Set<String>> idsByName = new HashMap<>();
      answer
          .path("backups")
          .forEach(
              backup ->
                  idsByName
                      .computeIfAbsent(backup.path("volume").asText(), name -> new HashSet<>())
                      .add(backup.path("volumeId").asText()));
      for (JsonNode backup : answer.path("backups")) {
        boolean isShared =
            idsByName.getOrDefault(backup.path("volume").asText(), Set.of()).size() > 1;
        table.row(
            backup.path("volume").asText(),
            backup.path("id").asText(),
            backup.path("taken").asText("-"),
            sizeIfKnown(backup, "sizeBytes"),
            sizeIfKnown(backup, "heldBytes"),
            sizeIfKnown(backup, "addedBytes"),
            age(backup.path("verified")),
            notes(backup, isShared),
            LabelArguments.shown(backup));
      }
      shared.print(answer, () -> table);
      answer.path("warnings").forEach(warning -> shared.warn(warning.asText()));
    }

    private static String notes(JsonNode backup, boolean isNameShared) {
      StringJoiner notes = new StringJoiner("; ");
      if (backup.has("damage")) {
        notes.add("damaged: " + backup.path("damage").asText());
      } else if (backup.path("scheduled").asBoolean()) {
        notes.add("scheduled");
      }
      if (backup.has("lossAfter")) {
        notes.add("may lack data lost after " + backup.path("lossAfter").asText());
      }
      if (backup.path("incomplete").asBoolean()) {
        notes.add("its group is incomplete");
      }
      if (backup.has("lockedUntil")) {
        Instant until = Instant.parse(backup.path("lockedUntil").asText());
        notes.add((until.isAfter(Instant.now()) ? "locked until " : "lock ended ") + until);
      }
      if (backup.has("renamedTo")) {
        notes.add("renamed to " + backup.path("renamedTo").asText());
      }
      if (isNameShared) {
        notes.add("volume " + backup.path("volumeId").asText());
      }
      return notes.toString();
    }
  }
}
