package io.sandrift.deploy.host;

import io.sandrift.deploy.linux.Host;
import io.sandrift.deploy.linux.HostDisks;
import io.sandrift.deploy.linux.LinuxSystem;
import io.sandrift.deploy.linux.OpenIscsi;
import java.nio.file.Path;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * {@code sandrift host}: the parent of the commands that attach volumes to this machine and detach
 * them.
 */
@Command(
    name = "host",
    description = "Attach volumes to this Linux machine, and detach them.",
    footer = {"  sandrift host attach --format ext4 --mount /srv/db", "  sandrift host detach db"})
public final class HostCommand {

  private HostCommand() {}

  public static CommandLine commandLine() {
    Host host = LinuxSystem.direct();
    return commandLine(host, new OpenIscsi(host), Path.of("/"));
  }

  /**
   * @param root the directory that has the machine's etc, run and var
   */
  public static CommandLine commandLine(Host host, HostDisks disks, Path root) {
    Function<String, HostVolume> volumes = name -> new HostVolume(name, host, disks, root);
    return new CommandLine(new HostCommand())
        .addSubcommand(new AttachCommand(volumes))
        .addSubcommand(new DetachCommand(volumes))
        .addSubcommand(new UnitCommand(volumes));
  }
}
