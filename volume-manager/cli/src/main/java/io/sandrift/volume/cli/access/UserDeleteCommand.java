package io.sandrift.volume.cli.access;

import io.sandrift.volume.cli.AdminOption;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The command {@code sandrift user delete}, which deletes a user of the admin API, so that its
 * token stops working.
 */
@Command(
    name = "delete",
    aliases = "rm",
    description =
        "Delete a user; its token stops working, and so do the unused tokens for hosts and sites that it has made. Its exports and imports end.",
    exitCodeList = "3:there is no such user",
    footer = "  sandrift user delete ann")
final class UserDeleteCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the user.")
  private String name = "";

  @Mixin private AdminOption admin = new AdminOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    admin.connect().delete(UserCommand.path(name));
    spec.commandLine().getErr().println("User '" + name + "' is deleted.");
  }
}
