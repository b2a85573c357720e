package io.sandrift.volume.cli.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.backups.BackupJobView;
import io.sandrift.volume.api.backups.BackupRestoreRequest;
import io.sandrift.volume.api.backups.BackupView;
import io.sandrift.volume.api.backups.RestorePlanView;
import io.sandrift.volume.api.operations.OperationView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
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
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Restores all volumes that have a backup but are missing from the cluster, following the restore
 * plan that a server returns. One volume's failure doesn't stop the others, and the jobs continue
 * if the command ends. Used once, by one thread.
 */
final class BulkRestore {
  /** The states that only this command gives to a row. */
  private static final String RESTORED = "restored";

  private static final String FAILED = "failed";

  /** One volume of the plan, with the state that its restore has reached. */
  private static final class Row {
    private final BackupView backup;

    /** The part of the plan's JSON that {@code -o json} prints for it. */
    private final ObjectNode json;

    private String state;
    private String detail;

    Row(Answer<BackupView> planned) {
      backup = planned.value();
      json = (ObjectNode) planned.json();
      BackupView.Step step = backup.step();
      state = step == null ? "" : step.state().text();
      detail = step == null ? "" : step.detail();
    }

    boolean is(BackupView.State expected) {
      return state.equals(expected.toString());
    }

    void set(String newState, String newDetail) {
      state = newState;
      detail = newDetail;
      json.put("state", state).put("detail", detail);
    }
  }

  private final BackupMixin shared;
  private final AdminClient server;
  private final String path;
  private final Answer<RestorePlanView> plan;
  private final List<Row> rows;

  /** The plan's rows whose jobs run, by operation. */
  private final Map<String, Row> running = new HashMap<>();

  BulkRestore(BackupMixin shared, String path, String labels, boolean acceptsLoss) {
    this.shared = shared;
    this.server = shared.connect();
    this.path = path;
    this.plan =
        server
            .withTimeout(BackupMixin.READ_TIMEOUT)
            .get(
                path
                    + "?label="
                    + ApiPaths.encoded(labels)
                    + (acceptsLoss ? "&acceptLoss=true" : ""),
                RestorePlanView.class);
    this.rows = plan.elements("volumes", BackupView.class).stream().map(Row::new).toList();
    if (rows.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND, "the target has no such backup; 'sandrift backup list' shows all");
    }
  }

  void begin(boolean skipsDamage, long bytesPerSecond) {
    for (Row row : rows) {
      if (row.is(BackupView.State.MISSING)) {
        attempt(row, () -> begin(row, skipsDamage, bytesPerSecond));
      }
      if (row.is(BackupView.State.RESTORING)) {
        running.put(row.detail, row);
      }
    }
  }

  private void begin(Row row, boolean skipsDamage, long bytesPerSecond) {
    BackupRestoreRequest request =
        new BackupRestoreRequest(
            row.backup.volumeId(),
            Optional.of(row.backup.id()),
            /* as= */ null,
            /* into= */ null,
            /* force= */ false,
            /* standby= */ false,
            skipsDamage,
            /* acceptLoss= */ false,
            bytesPerSecond);
    BackupJobView job = server.post(path, request, BackupJobView.class).value();
    List<String> warnings = new ArrayList<>(Objects.requireNonNullElse(job.warnings(), List.of()));
    warnings.removeIf(row.detail::contains);
    warnings.add(row.detail);
    warnings.stream()
        .filter(it -> !it.isEmpty())
        .forEach(it -> shared.warn(row.backup.volume() + ": " + it));
    row.set(BackupView.State.RESTORING.toString(), job.operation().id());
  }

  /**
   * Waits for the jobs, and reads each one's result as soon as it has ended, since the servers keep
   * only the latest ones.
   */
  void await() {
    while (!running.isEmpty()) {
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
      Set<String> listed =
          BackupMixin.status(server).value().jobs().stream()
              .map(job -> job.operation().id())
              .collect(Collectors.toSet());
      for (String operation : List.copyOf(running.keySet())) {
        if (!listed.contains(operation)) {
          Row row = Objects.requireNonNull(running.remove(operation));
          attempt(
              row,
              () -> {
                OperationView job =
                    new OperationWatch(server, shared.err())
                        .untilDone("/v1/operations/" + operation)
                        .value();
                row.set(RESTORED, job.detail());
              });
        }
      }
    }
  }

  private static void attempt(Row row, Runnable step) {
    try {
      step.run();
    } catch (CommandFailure e) {
      if (e.exitCode() == ExitCode.UNREACHABLE || e.exitCode() == ExitCode.DENIED) {
        throw e;
      }
      row.set(FAILED, String.valueOf(e.getMessage()));
    }
  }

  /** Prints the plan as it now stands, and throws if a volume's state is "failed" or "unclear". */
  void report() {
    TextTable table = TextTable.headed("VOLUME", "BACKUP", "MADE", "STATE", "DETAIL");
    List<String> lacking = new ArrayList<>();
    for (Row row : rows) {
      BackupView.Details details = row.backup.details();
      table.row(
          row.backup.volume(),
          row.backup.id(),
          details == null ? "-" : BackupReportCommands.age(details.taken()),
          row.state,
          row.detail);
      if (row.state.equals(FAILED) || row.is(BackupView.State.UNCLEAR)) {
        lacking.add(row.backup.volume());
      }
    }
    shared.print(plan.json(), () -> table);
    if (!lacking.isEmpty()) {
      throw new CommandFailure(ExitCode.FAILURE, "not restored: " + Words.listed(lacking));
    }
  }
}
