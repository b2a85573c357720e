package io.sandrift.volume.cli.notify;

import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.notify.ChannelList;
import io.sandrift.volume.api.notify.ChannelTestView;
import io.sandrift.volume.api.notify.ChannelView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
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

  /** What the command prints of one channel: either who sent the test, or why that failed. */
  record Result(String name, @Nullable String sentBy, @Nullable String error) {}

  record Results(List<Result> tests) {}

  @Parameters(paramLabel = "NAME", arity = "0..*", description = "The channels (default: all).")
  private List<String> names = new ArrayList<>();

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    AdminClient server = shared.connect();
    List<String> channels =
        names.isEmpty()
            ? server.get(NotifyCommand.CHANNELS, ChannelList.class).value().channels().stream()
                .map(ChannelView::name)
                .toList()
            : names;
    if (channels.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND, "there is no channel; add one with 'sandrift notify add'");
    }
    List<Result> tests = channels.stream().map(name -> test(server, name)).toList();
    shared.print(AnswerJson.write(new Results(tests)), () -> table(tests));
    long failed = tests.stream().filter(test -> test.error() != null).count();
    if (failed > 0) {
      throw new CommandFailure(
          ExitCode.FAILURE,
          failed + " of " + Words.counted(channels.size(), "channel") + " failed");
    }
  }

  private static Result test(AdminClient server, String name) {
    try {
      ChannelTestView sent =
          server
              .post(
                  NotifyCommand.path(NotifyCommand.CHANNELS, name) + "/test",
                  ApiRequest.empty(),
                  ChannelTestView.class)
              .value();
      return new Result(sent.name(), sent.sentBy(), null);
    } catch (CommandFailure e) {
      if (e.exitCode() != ExitCode.FAILURE) {
        throw e;
      }
      return new Result(name, null, String.valueOf(e.getMessage()));
    }
  }

  private static TextTable table(List<Result> tests) {
    TextTable table = TextTable.headed("NAME", "RESULT");
    for (Result test : tests) {
      table.row(test.name(), Objects.requireNonNullElse(test.error(), "sent by " + test.sentBy()));
    }
    return table;
  }
}
