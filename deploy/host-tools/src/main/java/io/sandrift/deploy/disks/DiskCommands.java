package io.sandrift.deploy.disks;

import io.sandrift.volume.cli.disk.DiskCommand;
import java.util.Map;
import picocli.CommandLine;

/** {@code sandrift disk}, with the subcommands that touch this machine's devices. */
public final class DiskCommands {
  private DiskCommands() {}

  public static CommandLine commandLine(Map<String, String> environment) {
    return new CommandLine(new DiskCommand())
        .addSubcommand(new DiskAddCommand(environment))
        .addSubcommand(new DiskGrowCommand(environment))
        .addSubcommand(new DiskReplaceCommand(environment))
        .addSubcommand(new DiskRemoveCommand(environment))
        .addSubcommand(new DiskMountCommand(environment))
        .addSubcommand(new DiskKeyCommand(environment))
        .addSubcommand(new DiskRotateKeyCommand(environment));
  }
}
