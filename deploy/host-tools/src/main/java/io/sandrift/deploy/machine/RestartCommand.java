package io.sandrift.deploy.machine;

import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.deploy.local.ServerData;
import io.sandrift.deploy.local.Services.Service;
import io.sandrift.deploy.local.SystemdServices;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.server.node.setup.InsecureLinks;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.node.setup.ZooKeeperAccess;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminOption;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.OutputOption;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code sandrift server restart}: restarts this machine's server and ZooKeeper member as one step
 * of a rolling restart.
 */
@Command(
    name = "restart",
    description = {
      "Restart this machine's server and ZooKeeper while hosts keep working.",
      "",
      "Waits until no other machine is restarting and all copies are in sync. Then drains, restarts, waits for the copies, and undrains. May be run on all machines at once. Needs root. Can be repeated after an interruption."
    },
    exitCodeList = {
      "4:hosts would have to wait, or the timeout expired",
      "6:this user may not do it"
    },
    footer = {"  sandrift server restart", "  sandrift server restart --allow-pause --timeout 4h"})
final class RestartCommand implements Runnable {
  /** Outlasts the restart of a member. */
  private static final Duration SESSION = Duration.ofSeconds(40);

  @Option(
      names = "--allow-pause",
      description = "Also if hosts must wait meanwhile, as for a volume with a single copy.")
  private boolean allowsPause;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "1h",
      converter = TimeConverter.class,
      description =
          "How long to wait for its turn, for the drain, and for the copies, each (default ${DEFAULT-VALUE}).")
  private Duration limit = Duration.ZERO;

  @Mixin private MachineOptions options;
  @Mixin private AdminOption admin = new AdminOption();
  @Mixin private OutputOption output = new OutputOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  RestartCommand(Map<String, String> environment) {
    options = new MachineOptions(environment);
  }

  @Override
  public void run() {
    LocalMachine.run(
        options,
        spec,
        local -> {
          String name =
              local.directory.state().isPresent()
                  ? restartMachine(local, local.requireMember())
                  : restartServer(local);
          LocalMachine.print(spec, output.format(), name + " is restarted.", Map.of("name", name));
        });
  }

  private String restartMachine(LocalMachine local, MachineState state)
      throws IOException, SetupException, SettingsException {
    Machine self = state.machine();
    NodeSettings settings = options.settings(state);
    startIfEnded(local, Service.ZOOKEEPER, new HostPort(self.address(), Machine.CLIENT_PORT));
    try (CuratorFramework zookeeper = ZooKeeperAccess.ofSettings(settings).client(SESSION)) {
      zookeeper.start();
      RestartLock restartLock = new RestartLock(zookeeper, limit, local::tell);
      if (self.witness()) {
        restartLock.acquire(() -> obstaclesToWitness(zookeeper, self));
        local.restartMember(self);
      } else {
        startIfEnded(local, Service.SERVER, settings.get(ServerSettings.ADMIN_ADDRESS));
        new SafeRestart(local, local.adminClient(state), self.name(), restartLock, allowsPause)
            .run(self);
      }
    }
    return self.name();
  }

  /** A witness has no admin API to ask. */
  private static List<String> obstaclesToWitness(CuratorFramework zookeeper, Machine self) {
    EnsembleState ensemble = LocalMachine.require(new RosterZnodes(zookeeper));
    return Stream.concat(
            ensemble.problem(Set.of(self.name())).stream(),
            Znodes.children(zookeeper, ZnodeTree.DRAINING.path()).stream()
                .filter(name -> ensemble.roster().named(name).isPresent())
                .map(name -> name + " is drained, and may be about to stop"))
        .toList();
  }

  /** For a server with an external or embedded ZooKeeper. */
  private String restartServer(LocalMachine local)
      throws IOException, SetupException, SettingsException {
    NodeSettings settings = options.reader().conclude();
    String name =
        ServerData.find(settings)
            .filter(data -> local.services instanceof SystemdServices)
            .orElseThrow(RestartCommand::notOurs)
            .name();
    requireAccepted(settings);
    startIfEnded(local, Service.SERVER, settings.get(ServerSettings.ADMIN_ADDRESS));
    AdminClient client = admin.connect();
    if (settings.get(ServerSettings.ZOOKEEPER_CONNECT).isEmpty()) {
      new SafeRestart(local, client, name, new RestartLock(null, limit, local::tell), allowsPause)
          .run(null);
      return name;
    }
    try (CuratorFramework zookeeper = ZooKeeperAccess.ofSettings(settings).client(SESSION)) {
      zookeeper.start();
      new SafeRestart(
              local, client, name, new RestartLock(zookeeper, limit, local::tell), allowsPause)
          .run(null);
    }
    return name;
  }

  /** A server of an earlier release may run with settings that this one wouldn't start with. */
  private static void requireAccepted(NodeSettings settings) {
    try {
      InsecureLinks.refuse(settings);
    } catch (SetupException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "nothing was restarted, since the server wouldn't start again: " + e.getMessage(),
          e);
    }
  }

  /** A start harms nobody, and the other machines may be waiting for it. */
  private static void startIfEnded(LocalMachine local, Service service, HostPort port)
      throws IOException {
    if (local.services.hasEnded(service)) {
      if (!Preflight.isFree(port)) {
        throw notOurs();
      }
      local.tell("Starting 'sandrift " + service.command() + "', which doesn't run.");
      local.services.restart(service);
    }
  }

  private static CommandFailure notOurs() {
    return new CommandFailure(
        ExitCode.FAILURE,
        "this user finds no server here that systemd, 'init' or 'join' has started; run this as root on the server's machine, or use 'sandrift server may-stop', 'drain' and 'undrain' around your own restart");
  }
}
