package io.sandrift.volume.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.operations.OperationView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.OperationWatch;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Restores all volumes that have a backup but are missing from the cluster, following the restore
 * plan that a server returns. One volume's failure doesn't stop the others, and the jobs continue
 * if the command ends. Used once, by one thread.
 */
final class BulkRestore {
  private final BackupMixin shared;
  private final AdminClient server;
  private final String path;
  private final JsonNode plan;

  /** The plan's rows whose jobs run, by operation. */
  private final Map<String, ObjectNode> running = new HashMap<>();

  BulkRestore(BackupMixin shared, String path, String labels) {
    this.shared = shared;
    this.server = shared.connect();
    this.path = path;
    this.plan =
        server
            .withTimeout(BackupMixin.READ_TIMEOUT)
            .get(path + "?label=" + ApiPaths.encoded(labels));
    if (plan.path("volumes").isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND, "the target has no such backup; 'sandrift backup list' shows all");
    }
  }

  /**
   * @param options the fields that each restore's request gets
   */
  void begin(ObjectNode options) {
    for (JsonNode each : plan.path("volumes")) {
      ObjectNode row = (ObjectNode) each;
      if (row.path("state").asText().equals("missing")) {
        attempt(
            row,
            () -> {
              options.put("volume", row.path("volumeId").asText()).set("backup", row.path("id"));
              JsonNode job = server.post(path, options);
              String remark = row.path("detail").asText();
              List<String> warnings = new ArrayList<>();
              job.path("warnings").forEach(it -> warnings.add(it.asText()));
              warnings.removeIf(remark::contains);
              warnings.add(remark);
              warnings.stream()
                  .filter(it -> !it.isEmpty())
                  .forEach(it -> shared.warn(row.path("volume").asText() + ": " + it));
              row.put("state", "restoring").set("detail", job.path("id"));
            });
      }
      if (row.path("state").asText().equals("restoring")) {
        running.put(row.path("detail").asText(), row);
      }
    }
  }

  /**
   * Waits for the jobs, and reads each one's result as soon as it has ended, since the servers keep
   * only the latest ones.
   */
  void await() {
    while (!running.isEmpty()) {
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
      Set<String> listed =
          Set.copyOf(server.get(BackupMixin.STATUS).path("jobs").findValuesAsText("id"));
      for (String operation : List.copyOf(running.keySet())) {
        if (!listed.contains(operation)) {
          ObjectNode row = Objects.requireNonNull(running.remove(operation));
          attempt(
              row,
              () -> {
                OperationView job =
                    new OperationWatch(server, shared.err())
                        .untilDone("/v1/operations/" + operation)
                        .value();
                row.put("state", "restored").put("detail", job.detail());
              });
        }
      }
    }
  }

  private static void attempt(ObjectNode row, Runnable step) {
    try {
      step.run();
    } catch (CommandFailure e) {
      if (e.exitCode() == ExitCode.UNREACHABLE || e.exitCode() == ExitCode.DENIED) {
        throw e;
      }
      row.put("state", "failed").put("detail", e.getMessage());
    }
  }

  /** Prints the plan as it now stands, and throws if a volume's state is "failed" or "unclear". */
  void report() {
    TextTable table = TextTable.headed("VOLUME", "BACKUP", "MADE", "STATE", "DETAIL");
    List<String> lacking = new ArrayList<>();
    for (JsonNode row : plan.path("volumes")) {
      String state = row.path("state").asText();
      table.row(
          row.path("volume").asText(),
          row.path("id").asText(),
          row.has("taken") ? BackupReportCommands.age(row.path("taken")) : "-",
          state,
          row.path("detail").asText());
      if (state.equals("failed") || state.equals("unclear")) {
        lacking.add(row.path("volume").asText());
      }
    }
    shared.print(plan, () -> table);
    if (!lacking.isEmpty()) {
      throw new CommandFailure(ExitCode.FAILURE, "not restored: " + Words.listed(lacking));
    }
  }
}
