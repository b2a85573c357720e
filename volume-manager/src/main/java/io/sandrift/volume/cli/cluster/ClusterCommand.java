package io.sandrift.volume.cli.cluster;

import io.sandrift.volume.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code sandrift cluster}: the servers together. */
@Command(
    name = "cluster",
    description = "Build a cluster, look at it as a whole, or recover its catalog.",
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true,
    subcommands = {
      ClusterStatusCommand.class,
      ClusterCapacityCommand.class,
      ClusterTrendsCommand.class,
      ClusterAlertsCommand.class,
      ClusterMembersCommand.class
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      ExitCode.OK_LINE,
      ExitCode.FAILURE_LINE,
      ExitCode.USAGE_LINE,
      ExitCode.UNREACHABLE_LINE,
      ExitCode.DENIED_LINE
    },
    footerHeading = "%nExamples:%n",
    footer = {"  sandrift cluster status", "  sandrift cluster init --address 192.0.2.11"})
public final class ClusterCommand implements Runnable {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(
        spec.commandLine(), "say what to do: " + String.join(", ", spec.subcommands().keySet()));
  }
}
