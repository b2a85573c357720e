package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.api.operations.OperationList;
import io.sandrift.volume.api.operations.OperationView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.Cells;
import io.sandrift.volume.cli.MissingServersWarning;
import io.sandrift.volume.cli.OperationWatch;
import io.sandrift.volume.cli.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code sandrift operation}: the cluster's long-running operations. */
@Command(
    name = "operation",
    description = {
      "List, show and watch the cluster's long-running operations.",
      "",
      "That is repartitioning, draining and removing servers, and moves of sessions that nobody"
          + " waits for. Any server knows of all."
    },
    subcommands = {
      OperationCommand.Listing.class,
      OperationCommand.Show.class,
      OperationCommand.Watch.class
    },
    footer = {"  sandrift operation list", "  sandrift operation watch remove-server-2"})
public final class OperationCommand {

  static final String OPERATIONS = "/v1/operations";

  private static String path(String id) {
    return OPERATIONS + "/" + ApiPaths.encoded(id);
  }

  private static TextTable one(OperationView operation) {
    return TextTable.ofPairs()
        .row("Operation", operation.id())
        .row("Target", operation.target())
        .row("State", operation.state().text())
        .row("Progress", percent(operation))
        .row("Detail", operation.detail())
        .row("By", by(operation))
        .row("Started", Cells.orDash(operation.started()))
        .row("Ended", Cells.orDash(operation.ended()));
  }

  private static String by(OperationView operation) {
    String by = operation.by();
    return by.isEmpty() ? "-" : by;
  }

  private static String percent(OperationView operation) {
    return Math.round(operation.progress() * 100) + " %";
  }

  /** {@code sandrift operation list}. */
  @Command(
      name = "list",
      aliases = "ls",
      description = "List the running operations, and those that have ended recently.",
      footer = {"  sandrift operation list", "  sandrift operation list --running"})
  static final class Listing implements Runnable {

    @Option(names = "--running", description = "Only running operations.")
    private boolean isRunning;

    @Mixin private AdminMixin shared = new AdminMixin();

    @Override
    public void run() {
      Answer<OperationList> answer =
          shared
              .connect()
              .get(OPERATIONS + (isRunning ? "?state=running" : ""), OperationList.class);
      shared.print(answer, Listing::table);
      MissingServersWarning.print(answer.value().missing(), shared.err());
    }

    private static TextTable table(OperationList answer) {
      TextTable table =
          TextTable.headed("OPERATION", "STATE", "DONE", "STARTED", "ENDED", "BY", "DETAIL");
      for (OperationView operation : answer.operations()) {
        table.row(
            operation.id(),
            operation.state().text(),
            percent(operation),
            Cells.orDash(operation.started()),
            Cells.orDash(operation.ended()),
            by(operation),
            operation.detail());
      }
      return table;
    }
  }

  /** {@code sandrift operation show}. */
  @Command(
      name = "show",
      description = "Show one operation.",
      exitCodeList = "3:there is no such operation",
      footer = "  sandrift operation show drain-server-2")
  static final class Show implements Runnable {

    @Parameters(index = "0", paramLabel = "ID", description = "The operation's id.")
    private String id = "";

    @Mixin private AdminMixin shared = new AdminMixin();

    @Override
    public void run() {
      shared.print(shared.connect().get(path(id), OperationView.class), OperationCommand::one);
    }
  }

  /** {@code sandrift operation watch}. */
  @Command(
      name = "watch",
      description = "Show an operation's progress until it ends.",
      exitCodeList = {
        "0:it is done",
        "1:it failed or was cancelled, or the server failed; the message says why",
        "3:there is no such operation"
      },
      footer = "  sandrift operation watch repartition-7")
  static final class Watch implements Runnable {

    @Parameters(index = "0", paramLabel = "ID", description = "The operation's id.")
    private String id = "";

    @Mixin private AdminMixin shared = new AdminMixin();

    @Override
    public void run() {
      shared.print(
          new OperationWatch(shared.connect(), shared.err()).untilDone(path(id)),
          OperationCommand::one);
    }
  }
}
