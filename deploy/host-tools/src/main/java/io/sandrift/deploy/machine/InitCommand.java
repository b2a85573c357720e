package io.sandrift.deploy.machine;

import io.sandrift.deploy.disks.DiskOptions;
import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.deploy.local.ServerData;
import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.node.member.LocalNames;
import io.sandrift.server.node.member.Secrets;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.OutputOption;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code sandrift cluster init}: makes this machine the first of a new cluster. */
@Command(
    name = "init",
    description = {
      "Make this machine the first of a new cluster: make keys, and start ZooKeeper and the server.",
      "",
      "A single server keeps its volumes, and is restarted once. Needs root. Can be repeated after an interruption."
    },
    exitCodeList = {
      "4:the machine is set up in another way, has an earlier cluster's data, or a port is in use",
      "6:this user may not do it"
    },
    footer = {
      "  sandrift cluster init --address 192.0.2.11 --group-portal 192.0.2.100 --disks all --encrypt",
      "  sandrift cluster init --address 10.2.0.0/24 --host-address 10.1.0.0/24 --admin-address 192.0.2.0/24"
    })
final class InitCommand implements Runnable {

  private static final Duration SHORTEST_LIFETIME = Duration.ofMinutes(1);
  private static final Duration LONGEST_LIFETIME = Duration.ofDays(3650);

  /** Apple allows 825 days, and a certificate is valid a little before and after its lifetime. */
  private static final Duration LONGEST_FOR_APPLE = Duration.ofDays(823);

  @Option(
      names = "--address",
      required = true,
      paramLabel = "IP|SUBNET",
      description = "This machine's address for the other machines, and by default for everyone.")
  private String address = "";

  @Mixin private NetworkOptions networks = new NetworkOptions();
  @Mixin private GroupOptions group = new GroupOptions();

  @Mixin private MachineIdentityOptions place = new MachineIdentityOptions();
  @Mixin private DiskOptions disks = new DiskOptions();

  @Option(
      names = "--certificate-lifetime",
      paramLabel = "TIME",
      defaultValue = "365d",
      converter = TimeConverter.class,
      description =
          "Validity of the certificates, which renew themselves (default ${DEFAULT-VALUE}).")
  private Duration lifetime = Duration.ZERO;

  @Option(
      names = "--new-cluster",
      description =
          "Continue although this machine has data of an earlier cluster. Give this only if no other machine of that cluster remains, or if the disks aren't this machine's.")
  private boolean isNewCluster;

  @Mixin private MachineOptions options;
  @Mixin private OutputOption output = new OutputOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  InitCommand(Map<String, String> environment) {
    options = new MachineOptions(environment);
  }

  @Override
  public void run() {
    if (lifetime.compareTo(SHORTEST_LIFETIME) < 0 || lifetime.compareTo(LONGEST_LIFETIME) > 0) {
      throw new CommandFailure(ExitCode.USAGE, "--certificate-lifetime must be 1m to 3650d");
    }
    LocalMachine.run(options, spec, this::init);
  }

  private void init(LocalMachine local)
      throws IOException, GeneralSecurityException, SetupException, SettingsException {
    Optional<MachineState> before = local.directory.state();
    MachineState state = before.isPresent() ? resumed(before.get()) : fresh(local);
    String secretFile = options.settings(state).get(ServerSettings.CLUSTER_SECRET_FILE);
    disks.choose(local, false);
    try (Closeable alone = local.lock(Path.of(state.dataDir()))) {
      if (!local.directory.state().equals(before)) {
        throw new CommandFailure(
            ExitCode.CONFLICT, "another command has set this machine up meanwhile");
      }
      EnsembleState ensemble = ClusterBootstrap.run(local, state, secretFile);

      if (lifetime.compareTo(LONGEST_FOR_APPLE) > 0) {
        local.tell(
            "Note: Safari refuses the dashboard, since --certificate-lifetime is above 823d.");
      }
      List<String> problems = disks.startServer(local, state).diagnosis().problems();
      local.tell(
          "To add a machine, run 'sandrift cluster token' here, and 'sandrift cluster join' there.");
      local.report(
          "Ready.", state, ensemble, problems, output.format(), spec.commandLine().getOut());
    }
  }

  private MachineState fresh(LocalMachine local)
      throws IOException, SetupException, SettingsException {
    NodeSettings settings = options.reader().conclude();
    Machine machine =
        place
            .machine(
                settings,
                ServerData.find(settings),
                MachineIdentityOptions.own(address),
                false,
                Secrets.random(16))
            .withNumber(1);
    MachineIdentityOptions.requireFitting(settings, machine);
    if (!isNewCluster) {
      requireNoEarlierCluster(local, settings);
    }

    String portal =
        settings.get(ServerSettings.PORTALS_GROUP).stream()
            .map(HostPort::toString)
            .collect(Collectors.joining(","));
    MachineState state =
        new MachineState(
            MachineState.Stage.PREPARING,
            machine,
            ServerData.directory(settings).toString(),
            new MachineState.Cluster(UUID.randomUUID().toString(), portal, lifetime.toMillis()));
    state = LocalNames.addTo(group.applyTo(networks.applyTo(state)));
    GroupOptions.requireUnused(state, List.of());
    GroupOptions.requireUsable(options.settings(state), true);
    Preflight.requireFreePorts(local, state);
    Preflight.warn(local, false);
    return state;
  }

  /** A reinstalled machine would otherwise start a second cluster beside its own. */
  private void requireNoEarlierCluster(LocalMachine local, NodeSettings settings)
      throws IOException, SetupException {
    Optional<ServerData> data = ServerData.find(settings);
    if (data.isPresent()) {
      // A single server has its catalog with it, and becomes the new cluster.
      if (!new EmbeddedZooKeeperData(ServerData.directory(settings)).exists()) {
        throw earlierCluster("the data of server " + data.get().name());
      }
      return;
    }
    List<String> devices = disks.oldDevices(local);
    if (!devices.isEmpty()) {
      throw earlierCluster("Sandrift's disks (" + Words.listed(devices) + ")");
    }
  }

  private static CommandFailure earlierCluster(String found) {
    return new CommandFailure(
        ExitCode.CONFLICT,
        "this machine has %s from an earlier installation, whose cluster may still exist; return to it with 'sandrift cluster join'. If no other machine of it remains, run 'sandrift disk mount', and repeat this with --new-cluster"
            .formatted(ControlCharacters.escapeLine(found)));
  }

  private MachineState resumed(MachineState state) {
    Machine machine = state.machine();
    if (state.stage() == MachineState.Stage.JOINING) {
      throw new CommandFailure(ExitCode.CONFLICT, state.obstacle().orElseThrow());
    }
    if (state.stage() == MachineState.Stage.REMOVED) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "this machine was removed from a cluster; to begin anew, run 'sandrift cluster reset' first");
    }
    if (machine.witness()
        || !machine.address().equals(MachineIdentityOptions.own(address))
        || place.namesAnother(machine)
        || !group.applyTo(networks.applyTo(state)).equals(state)) {
      throw MachineIdentityOptions.setUpOtherwise(state);
    }
    return state;
  }
}
