package io.sandrift.deploy.machine;

import io.sandrift.volume.cli.cluster.ClusterCommand;
import java.util.Map;
import picocli.CommandLine;

/** Builds the commands that set up and restart a machine, for the root command. */
public final class MachineCommands {

  private MachineCommands() {}

  /** {@code sandrift cluster}, with all its subcommands. */
  public static CommandLine cluster(Map<String, String> environment) {
    return new CommandLine(new ClusterCommand())
        .addSubcommand(new InitCommand(environment))
        .addSubcommand(new TokenCommand(environment))
        .addSubcommand(new JoinCommand(environment))
        .addSubcommand(new AddressCommand(environment))
        .addSubcommand(new CertificateCommand(environment))
        .addSubcommand(new ResetCommand(environment))
        .addSubcommand(new RotateKeysCommand(environment))
        .addSubcommand(new RecoverCommand(environment));
  }

  public static CommandLine restart(Map<String, String> environment) {
    return new CommandLine(new RestartCommand(environment));
  }

  public static CommandLine awaitShutdown(Map<String, String> environment) {
    return new CommandLine(new AwaitShutdownCommand(environment));
  }

  public static CommandLine zookeeper(Map<String, String> environment) {
    return new CommandLine(new ZooKeeperCommand(environment));
  }
}
