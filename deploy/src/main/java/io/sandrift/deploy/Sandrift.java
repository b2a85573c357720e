package io.sandrift.deploy;

import io.sandrift.deploy.client.ClientCommand;
import io.sandrift.deploy.csi.CsiCommand;
import io.sandrift.deploy.demo.DemoCommand;
import io.sandrift.deploy.disks.DiskCommands;
import io.sandrift.deploy.help.CompletionCommand;
import io.sandrift.deploy.help.SharedHelp;
import io.sandrift.deploy.help.WrongCommandLine;
import io.sandrift.deploy.host.HostCommand;
import io.sandrift.deploy.images.command.VolumeExportCommand;
import io.sandrift.deploy.images.command.VolumeImportCommand;
import io.sandrift.deploy.machine.MachineCommands;
import io.sandrift.deploy.server.ServerCommand;
import io.sandrift.deploy.simulation.SimulateCommand;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.access.AccessCommand;
import io.sandrift.volume.cli.access.AttachmentCommand;
import io.sandrift.volume.cli.access.UserCommand;
import io.sandrift.volume.cli.backup.BackupCommand;
import io.sandrift.volume.cli.balance.BalanceCommand;
import io.sandrift.volume.cli.cluster.AuditCommand;
import io.sandrift.volume.cli.cluster.ClusterStatusCommand;
import io.sandrift.volume.cli.cluster.LoadCommand;
import io.sandrift.volume.cli.cluster.OperationCommand;
import io.sandrift.volume.cli.cluster.ServerDrainCommand;
import io.sandrift.volume.cli.cluster.ServerListCommand;
import io.sandrift.volume.cli.cluster.ServerMaintenanceCommand;
import io.sandrift.volume.cli.cluster.ServerMayStopCommand;
import io.sandrift.volume.cli.cluster.ServerRemoveCommand;
import io.sandrift.volume.cli.cluster.ServerUndrainCommand;
import io.sandrift.volume.cli.cluster.StoreCommand;
import io.sandrift.volume.cli.cluster.SupportBundleCommand;
import io.sandrift.volume.cli.cluster.TopCommand;
import io.sandrift.volume.cli.mirroring.MirrorCommand;
import io.sandrift.volume.cli.notify.NotifyCommand;
import io.sandrift.volume.cli.repartition.RepartitionCommand;
import io.sandrift.volume.cli.session.PolicyCommand;
import io.sandrift.volume.cli.session.SessionCommand;
import io.sandrift.volume.cli.snapshot.SnapshotCommand;
import io.sandrift.volume.cli.sso.LoginCommand;
import io.sandrift.volume.cli.sso.LogoutCommand;
import io.sandrift.volume.cli.sso.SsoCommand;
import io.sandrift.volume.cli.volume.TrashCommand;
import io.sandrift.volume.cli.volume.VolumeCommand;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;

/** The entry point of the {@code sandrift} program, and the root of its tree of commands. */
@Command(
    name = "sandrift",
    description = "A storage area network made of ordinary servers.",
    versionProvider = Sandrift.Version.class,
    exitCodeList = {ExitCode.NOT_FOUND_LINE, ExitCode.CONFLICT_LINE},
    footer = {
      "  sandrift demo",
      "  sandrift status",
      "  sandrift volume create scratch --size 10GiB",
      "  sandrift server --config /etc/sandrift/sandrift.yaml",
      "  sandrift help volume"
    })
public final class Sandrift {

  public static void main(String[] arguments) {
    // Files and arguments must not get another language's digits or rules of case.
    Locale.setDefault(Locale.US);
    // The file has a special name, because a library on the class path contains a logback.xml.
    if (System.getProperty("logback.configurationFile") == null) {
      System.setProperty("logback.configurationFile", "sandrift-logging.xml");
    }
    Thread.setDefaultUncaughtExceptionHandler(FaultHandler::threadDied);
    System.exit(
        commandLineFor(arguments.length > 0 ? arguments[0] : "", System.getenv())
            .execute(arguments));
  }

  /**
   * Builds only the part of the command tree that this first word needs. Building the whole tree
   * takes most of a second.
   */
  public static CommandLine commandLineFor(String command, Map<String, String> environment) {
    return groups(environment).stream()
        .flatMap(group -> group.commands().stream())
        .filter(each -> command.equals(each.name()))
        .findFirst()
        .map(only -> configured(new CommandLine(new Sandrift()).addSubcommand(only.maker().get())))
        .orElseGet(() -> commandLine(environment));
  }

  /** The whole command line. */
  public static CommandLine commandLine(Map<String, String> environment) {
    CommandLine line = new CommandLine(new Sandrift());
    for (Group group : groups(environment)) {
      SharedHelp.addGroup(
          line,
          group.heading(),
          group.commands().stream().map(each -> each.maker().get()).toArray());
    }
    return configured(line);
  }

  /** Commands that the help lists under one heading. */
  private record Group(String heading, List<Subcommand> commands) {
    Group(String heading, Subcommand... commands) {
      this(heading, List.of(commands));
    }
  }

  /**
   * @param name null for a command that describes the others, and so is never built alone
   */
  private record Subcommand(@Nullable String name, Supplier<Object> maker) {}

  private static List<Group> groups(Map<String, String> environment) {
    return List.of(
        new Group(
            "Daily work",
            new Subcommand("status", ClusterStatusCommand::new),
            new Subcommand("volume", Sandrift::volume),
            new Subcommand("snapshot", SnapshotCommand::new),
            new Subcommand("backup", BackupCommand::new),
            new Subcommand("mirror", MirrorCommand::new),
            new Subcommand("trash", TrashCommand::new),
            new Subcommand("login", LoginCommand::new),
            new Subcommand("logout", LogoutCommand::new)),
        new Group(
            "Hosts",
            new Subcommand("host", HostCommand::commandLine),
            new Subcommand("access", AccessCommand::new),
            new Subcommand("attachment", AttachmentCommand::new),
            new Subcommand("session", SessionCommand::new),
            new Subcommand("client", ClientCommand::new)),
        new Group(
            "The cluster",
            new Subcommand("cluster", () -> MachineCommands.cluster(environment)),
            new Subcommand("server", () -> server(environment)),
            new Subcommand("disk", () -> DiskCommands.commandLine(environment)),
            new Subcommand("store", StoreCommand::new),
            new Subcommand("user", UserCommand::new),
            new Subcommand("sso", SsoCommand::new),
            new Subcommand("notify", NotifyCommand::new)),
        new Group(
            "Load and balance",
            new Subcommand("load", LoadCommand::new),
            new Subcommand("top", TopCommand::new),
            new Subcommand("balance", BalanceCommand::new),
            new Subcommand("policy", PolicyCommand::new),
            new Subcommand("repartition", RepartitionCommand::new)),
        new Group(
            "Finding out what happened",
            new Subcommand("operation", OperationCommand::new),
            new Subcommand("audit", AuditCommand::new),
            new Subcommand("support-bundle", SupportBundleCommand::new)),
        new Group(
            "Getting started",
            new Subcommand("demo", () -> DemoCommand.commandLine(version())),
            new Subcommand(null, CompletionCommand::new),
            new Subcommand(null, HelpCommand::new)),
        new Group(
            "Rarely run by hand",
            new Subcommand("monitor", () -> new MonitorCommand(environment)),
            new Subcommand("zookeeper", () -> MachineCommands.zookeeper(environment)),
            new Subcommand("csi", () -> CsiCommand.commandLine(version())),
            new Subcommand("simulate", SimulateCommand::new)));
  }

  private static CommandLine volume() {
    return new CommandLine(new VolumeCommand())
        .addSubcommand(new VolumeImportCommand())
        .addSubcommand(new VolumeExportCommand());
  }

  private static CommandLine server(Map<String, String> environment) {
    return ServerCommand.commandLine(version(), environment)
        .addSubcommand(new ServerListCommand())
        .addSubcommand(MachineCommands.restart(environment))
        .addSubcommand(new ServerMayStopCommand())
        .addSubcommand(MachineCommands.awaitShutdown(environment))
        .addSubcommand(new ServerDrainCommand())
        .addSubcommand(new ServerUndrainCommand())
        .addSubcommand(new ServerMaintenanceCommand())
        .addSubcommand(new ServerRemoveCommand());
  }

  private static CommandLine configured(CommandLine line) {
    line.setExecutionExceptionHandler(CommandFailure.handler());
    line.setParameterExceptionHandler(new WrongCommandLine());
    line.setCaseInsensitiveEnumValuesAllowed(true);
    SharedHelp.addTo(line);
    return line;
  }

  /** This program's version, as its jar says. */
  static String version() {
    return Optional.ofNullable(Sandrift.class.getPackage().getImplementationVersion())
        .orElse("development");
  }

  /** Tells picocli the version, and the commit if the build knew it. */
  static final class Version implements CommandLine.IVersionProvider {
    @Override
    public String[] getVersion() throws IOException {
      try (InputStream file = Sandrift.class.getResourceAsStream("commit.txt")) {
        String commit =
            file == null ? "" : new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
        return new String[] {
          "sandrift " + version() + (commit.isEmpty() ? "" : " (commit " + commit + ")")
        };
      }
    }
  }
}
