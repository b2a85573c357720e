package io.sandrift.volume.cli.notify;

import io.sandrift.volume.cli.AdminOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The command {@code sandrift notify remove}, which removes a notification channel, and drops the
 * messages that are queued for it.
 */
@Command(
    name = "remove",
    aliases = "rm",
    description = "Remove a channel, and drop the messages that wait for it.",
    exitCodeList = "3:there is no such channel",
    footer = "  sandrift notify remove ops")
final class NotifyRemoveCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the channel.")
  private String name = "";

  @Mixin private AdminOption admin = new AdminOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    admin.connect().delete(NotifyCommand.path(NotifyCommand.CHANNELS, name));
    spec.commandLine().getErr().println("Channel '" + name + "' is removed.");
  }
}
