package io.sandrift.volume.cli.notify;

import io.sandrift.volume.cli.AdminOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The command {@code sandrift notify unsilence}, which ends a silence (a temporary suppression of
 * alert notifications) early. Alerts that are still open are then sent.
 */
@Command(
    name = "unsilence",
    description = "End a silence now. Alerts that are still open are then sent.",
    exitCodeList = "3:there is no such silence",
    footer = "  sandrift notify unsilence 3fa85f64")
final class UnsilenceCommand implements Runnable {

  @Parameters(
      index = "0",
      paramLabel = "ID",
      description = "As 'sandrift notify silences' shows it.")
  private String name = "";

  @Mixin private AdminOption admin = new AdminOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    admin.connect().delete(NotifyCommand.path(NotifyCommand.SILENCES, name));
    spec.commandLine().getErr().println("Silence " + name + " has ended.");
  }
}
