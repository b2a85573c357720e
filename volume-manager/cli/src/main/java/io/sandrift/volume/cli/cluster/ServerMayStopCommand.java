package io.sandrift.volume.cli.cluster;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.cluster.LocalServerView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TextTable;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift server may-stop}, which tells whether a server's machine can be
 * stopped now without making hosts wait. It only checks, and reserves nothing.
 */
@Command(
    name = "may-stop",
    description = {
      "Say whether a server's machine may stop now, without making hosts wait.",
      "It may if all copies are in sync, nothing depends on it, and no other server is drained. Reserves nothing."
    },
    exitCodeList = {
      "0:it may stop",
      "3:no such server runs",
      "4:it may not stop; the output says why"
    },
    footer = {"  sandrift server may-stop", "  sandrift server may-stop server-2 -o json"})
public final class ServerMayStopCommand implements Callable<Integer> {
  @Parameters(
      arity = "0..1",
      paramLabel = "ID",
      description = "The server (default: the one that is asked).")
  private @Nullable String server;

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public Integer call() {
    AdminClient client = shared.connect();
    String id =
        server != null ? server : client.get("/v1/server", LocalServerView.class).value().id();
    List<String> reasons = StopCheck.ask(client, id).reasons();
    ObjectNode answer =
        JsonNodeFactory.instance.objectNode().put("id", id).put("mayStop", reasons.isEmpty());
    reasons.forEach(answer.putArray("reasons")::add);
    TextTable table =
        TextTable.ofPairs().row("Server", id).row("May stop", reasons.isEmpty() ? "yes" : "no");
    reasons.forEach(reason -> table.row("Because", reason));
    shared.print(answer, () -> table);
    return reasons.isEmpty() ? ExitCode.OK : ExitCode.CONFLICT;
  }
}
