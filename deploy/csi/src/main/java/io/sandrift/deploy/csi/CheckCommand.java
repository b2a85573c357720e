package io.sandrift.deploy.csi;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.deploy.linux.LinuxSystem;
import io.sandrift.deploy.linux.OpenIscsi;
import io.sandrift.load.json.Json;
import io.sandrift.volume.api.users.CallerView;
import io.sandrift.volume.api.volumes.QuotaView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminOption;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.OutputOption;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code sandrift csi check}: checks the CSI controller's addresses and token, or the programs that
 * a node needs.
 */
@Command(
    name = "check",
    description =
        "Check the controller's addresses and token, or with --node this machine's programs. Changes nothing.",
    footer = {
      "  sandrift csi check --admin https://192.0.2.11:8480,https://192.0.2.12:8480 --token-file token",
      "  sandrift csi check --node"
    })
final class CheckCommand implements Runnable {

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private AdminOption admin = new AdminOption();
  @Mixin private OutputOption output = new OutputOption();

  @Option(names = "--node", description = "Check this machine instead of the cluster.")
  private boolean isNode;

  private record Result(String subject, boolean ok, String detail) {}

  private final List<Result> results = new ArrayList<>();

  @Override
  public void run() {
    if (isNode) {
      checkNode();
    } else {
      Set<String> clusters = new TreeSet<>();
      admin.connectAll().forEach(server -> checkServer(server, clusters));
      add(
          "cluster id",
          clusters.size() == 1,
          clusters.isEmpty() ? "unknown" : Words.listed(clusters));
    }
    output
        .format()
        .print(
            spec.commandLine().getOut(),
            JsonNodeFactory.instance.objectNode().set("checks", Json.MAPPER.valueToTree(results)),
            this::table);
    if (results.stream().anyMatch(result -> !result.ok())) {
      throw new CommandFailure(ExitCode.FAILURE, "a check has failed");
    }
  }

  private void checkNode() {
    OpenIscsi iscsi = new OpenIscsi(new LinuxSystem());
    Optional<String> problem = iscsi.problem();
    add("open-iscsi", problem.isEmpty(), problem.orElse("installed"));
    add(
        "multipathd",
        true,
        iscsi.hasMultipath() ? "runs" : "doesn't run; only multipath classes need it");
  }

  private void checkServer(AdminClient server, Set<String> clusters) {
    try {
      CallerView user = server.get("/v1/whoami", CallerView.class).value();
      clusters.add(
          Objects.requireNonNullElse(
              server.get("/v1/quota", QuotaView.class).value().clusterId(), ""));
      boolean isAdmin = user.role().equals("admin");
      add(
          server.toString(),
          isAdmin,
          "user '"
              + user.name()
              + "' "
              + (!isAdmin
                  ? "needs the role admin"
                  : user.prefix() != null
                      ? "has the prefix " + user.prefix()
                      : "may change all volumes; one with a prefix is safer"));
    } catch (CommandFailure failure) {
      add(server.toString(), false, String.valueOf(failure.getMessage()));
    }
  }

  private void add(String subject, boolean isOk, String detail) {
    results.add(new Result(subject, isOk, detail));
  }

  private TextTable table() {
    TextTable table = TextTable.headed("CHECK", "RESULT", "DETAIL");
    results.forEach(
        result -> table.row(result.subject(), result.ok() ? "ok" : "FAILED", result.detail()));
    return table;
  }
}
