package io.sandrift.volume.cli.notify;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift notify test}, which sends a test message through notification
 * channels, and reports whether it was accepted.
 */
@Command(
    name = "test",
    description = {
      "Send a test message now, and say whether it was accepted.",
      "",
      "The server that is asked sends it. Any server may become the sender, so try each with --admin."
    },
    exitCodeList = "3:there is no such channel",
    footer = {"  sandrift notify test", "  sandrift notify test ops"})
final class NotifyTestCommand implements Runnable {

  @Parameters(paramLabel = "NAME", arity = "0..*", description = "The channels (default: all).")
  private List<String> names = new ArrayList<>();

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    AdminClient server = shared.connect();
    List<String> channels =
        names.isEmpty() ? server.get(NotifyCommand.CHANNELS).findValuesAsText("name") : names;
    if (channels.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND, "there is no channel; add one with 'sandrift notify add'");
    }
    ObjectNode answer = JsonNodeFactory.instance.objectNode();
    ArrayNode tests = answer.putArray("tests");
    channels.forEach(name -> tests.add(test(server, name)));
    shared.print(answer, () -> table(tests));
    int failed = tests.findValues("error").size();
    if (failed > 0) {
      throw new CommandFailure(
          ExitCode.FAILURE,
          failed + " of " + Words.counted(channels.size(), "channel") + " failed");
    }
  }

  private static JsonNode test(AdminClient server, String name) {
    try {
      return server.post(
          NotifyCommand.path(NotifyCommand.CHANNELS, name) + "/test",
          JsonNodeFactory.instance.objectNode());
    } catch (CommandFailure e) {
      if (e.exitCode() != ExitCode.FAILURE) {
        throw e;
      }
      return JsonNodeFactory.instance.objectNode().put("name", name).put("error", e.getMessage());
    }
  }

  private static TextTable table(JsonNode tests) {
    TextTable table = TextTable.headed("NAME", "RESULT");
    for (JsonNode test : tests) {
      table.row(
          test.path("name").asText(),
          test.path("error").asText("sent by " + test.path("sentBy").asText()));
    }
    return table;
  }
}
