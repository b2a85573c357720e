package io.sandrift.volume.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminOption;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.OperationWatch;
import io.sandrift.volume.cli.Terminal;
import io.sandrift.volume.cli.repartition.RepartitionCommand;
import io.sandrift.volume.text.Visible;
import io.sandrift.volume.text.Words;
import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code sandrift server drain}. */
@Command(
    name = "drain",
    description = {
      "Move every session off a server, and hold new ones off.",
      "Names the volumes that have their only copy there, and offers to move it."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      ExitCode.OK_LINE,
      ExitCode.FAILURE_LINE,
      ExitCode.USAGE_LINE,
      "3:there is no such server",
      "4:data can't be moved now; the message says why",
      ExitCode.UNREACHABLE_LINE,
      ExitCode.DENIED_LINE
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  sandrift server drain server-2",
      "  sandrift server drain server-2 --no-wait",
      "  sandrift server drain server-2 --move-data"
    })
public final class ServerDrainCommand implements Runnable {

  private static final long LOOK_MILLIS = 500;

  @Parameters(index = "0", paramLabel = "ID", description = "The server.")
  private String server = "";

  @Option(names = "--no-wait", description = "Only begin; 'server list' shows what is left.")
  private boolean isImpatient;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait (default ${DEFAULT-VALUE}).",
      defaultValue = "600")
  private int timeoutSeconds = 600;

  @Option(
      names = "--move-data",
      negatable = true,
      description =
          "Move the volumes that have their only copy there, too (default: ask at a terminal).")
  private @Nullable Boolean movesData;

  @Mixin private AdminOption admin = new AdminOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {

    AdminClient client = admin.connect();
    String path = ServerListCommand.SERVERS + "/" + ApiPaths.encoded(server);
    JsonNode drained =
        awaitSessions(
            client, path, client.post(path + "/drain", JsonNodeFactory.instance.objectNode()));
    tellWhoNeedsIt(drained);
    JsonNode volumes = drained.path("onlyCopyOf");
    if (volumes.isEmpty()) {
      return;
    }
    if (!wantsMove()) {
      tell("'sandrift server drain " + server + " --move-data' moves them to other servers");
      return;
    }
    ObjectNode plan = JsonNodeFactory.instance.objectNode().set("volumes", volumes);
    plan.putArray("remove").add(server);
    long id = client.post(RepartitionCommand.PLANS, plan).path("id").asLong();
    tell("plan " + id + " moves them; 'sandrift repartition status' shows it");
    if (!isImpatient) {
      new OperationWatch(client, spec.commandLine().getErr())
          .untilDone("/v1/operations/repartition-" + id);
      tellWhoNeedsIt(client.get(path));
    }
  }

  private boolean wantsMove() {
    if (movesData != null) {
      return movesData;
    }
    return !isImpatient
        && Terminal.console()
            .filter(console -> Terminal.agrees(console, "Move them to other servers now?"))
            .isPresent();
  }

  private void tellWhoNeedsIt(JsonNode drained) {
    JsonNode only = drained.path("onlyCopyOf");
    JsonNode writes = drained.path("neededForWritesOf");
    if (!writes.isEmpty()) {
      tell("while " + server + " is stopped, writes wait for min-in-sync in: " + listed(writes));
    }
    if (!only.isEmpty()) {
      tell(
          server
              + " has the only copy in sync of data that its stop would take away, in: "
              + listed(only));
    } else if (only.isArray() && writes.isEmpty()) {
      tell("no volume depends on " + server + ": its stop takes no data away");
    }
  }

  private static String listed(JsonNode names) {
    return Words.listed(names.valueStream().map(JsonNode::asText).toList());
  }

  private void tell(String line) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(Visible.line(line));
    out.flush();
  }

  /** Returns the server as it was last seen. */
  private JsonNode awaitSessions(AdminClient client, String path, JsonNode first) {
    JsonNode answer = first;
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
    long before = -1;
    while (true) {
      long left = answer.path("sessions").asLong();
      if (left != before) {
        tell(
            left == 0
                ? server + " is drained: it serves no sessions and takes no new ones"
                : server + " is being drained: " + left + " sessions are left");
        before = left;
      }
      if (left == 0 || isImpatient) {
        return answer;
      }
      if (System.nanoTime() - end > 0) {
        throw new CommandFailure(
            ExitCode.FAILURE, left + " sessions are left; draining goes on in the background");
      }
      try {
        Thread.sleep(LOOK_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return answer;
      }
      answer = client.get(path);
    }
  }
}
