package io.sandrift.volume.cli.notify;

import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.text.Durations;
import picocli.CommandLine.Command;

/**
 * {@code sandrift notify}: the commands that manage the notification channels and silences of
 * alerts.
 */
@Command(
    name = "notify",
    description = "Send alerts, heartbeats and the audit log to other systems, and silence alerts.",
    subcommands = {
      NotifyAddCommand.class,
      NotifyListCommand.class,
      NotifyTestCommand.class,
      NotifyRemoveCommand.class,
      SilenceCommand.class,
      SilenceListCommand.class,
      UnsilenceCommand.class
    },
    footer = {
      "  sandrift notify add chat --webhook slack.url --format slack",
      "  sandrift notify test",
      "  sandrift notify silence --for 2h --server server-2"
    })
public final class NotifyCommand {
  static final String CHANNELS = "/v1/notifications/channels";
  static final String SILENCES = "/v1/notifications/silences";

  static String path(String list, String name) {
    return list + "/" + ApiPaths.encoded(name);
  }

  static long seconds(String option, String text) {
    try {
      return Durations.parse(text).toSeconds();
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, option + " " + e.getMessage(), e);
    }
  }
}
