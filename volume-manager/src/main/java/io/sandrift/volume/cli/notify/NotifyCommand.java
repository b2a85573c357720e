package io.sandrift.volume.cli.notify;

import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.text.Durations;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code sandrift notify}: who is told of alerts. */
@Command(
    name = "notify",
    description = "Send alerts by mail or webhook, send heartbeats, and silence alerts.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      NotifyAddCommand.class,
      NotifyListCommand.class,
      NotifyTestCommand.class,
      NotifyRemoveCommand.class,
      SilenceCommand.class,
      SilenceListCommand.class,
      UnsilenceCommand.class
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeListHeading = "%nExit codes:%n",
    footerHeading = "%nExamples:%n",
    exitCodeList = {
      ExitCode.OK_LINE,
      ExitCode.FAILURE_LINE,
      ExitCode.USAGE_LINE,
      ExitCode.UNREACHABLE_LINE,
      ExitCode.DENIED_LINE
    },
    footer = {
      "  sandrift notify add chat --webhook slack.url --format slack",
      "  sandrift notify test",
      "  sandrift notify silence --for 2h --server server-2"
    })
public final class NotifyCommand implements Runnable {
  static final String CHANNELS = "/v1/notifications/channels";
  static final String SILENCES = "/v1/notifications/silences";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(),
        "say what to do: add, list, test, remove, silence, silences or unsilence");
  }

  static String path(String list, String name) {
    return list + "/" + URLEncoder.encode(name, StandardCharsets.UTF_8);
  }

  static long seconds(String option, String text) {
    try {
      return Durations.parse(text).toSeconds();
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, option + " " + e.getMessage(), e);
    }
  }
}
