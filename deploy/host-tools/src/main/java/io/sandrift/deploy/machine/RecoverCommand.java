package io.sandrift.deploy.machine;

import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.deploy.local.Services;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.cluster.ClusterRecoverCommand;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code sandrift cluster recover}: rebuilds the catalog (the records of the volumes and of where
 * their data are) in ZooKeeper from the copies that the servers have saved. This class adds the
 * option {@code --new-ensemble}, which first starts an empty ZooKeeper ensemble when most voters
 * are permanently lost. That option must be run on a machine of the cluster.
 */
@Command(name = "recover")
final class RecoverCommand implements Runnable {

  @Mixin private ClusterRecoverCommand catalog = new ClusterRecoverCommand();

  @Option(
      names = "--new-ensemble",
      description =
          "First start an empty ZooKeeper on this machine, because most voters are lost for good. The other machines must join again. Needs root.")
  private boolean isNewEnsemble;

  @Mixin private MachineOptions options;
  @Spec private CommandSpec spec = CommandSpec.create();

  RecoverCommand(Map<String, String> environment) {
    options = new MachineOptions(environment);
  }

  @Override
  public void run() {
    if (isNewEnsemble) {
      LocalMachine.run(options, spec, this::replaceEnsemble);
    } else {
      catalog.run();
    }
  }

  private void replaceEnsemble(LocalMachine local)
      throws IOException, GeneralSecurityException, SetupException, SettingsException {
    Optional<MachineState> interrupted =
        local.directory.state().filter(found -> found.stage() == MachineState.Stage.PREPARING);
    MachineState state = interrupted.isPresent() ? interrupted.get() : local.requireMember();
    if (state.machine().witness()) {
      throw new CommandFailure(
          ExitCode.CONFLICT, "this machine is a witness; run this on one that has a server");
    }
    try (Closeable alone = local.lock(Path.of(state.dataDir()))) {
      if (state.stage() == MachineState.Stage.MEMBER && hasMajority(local, state)) {
        local.tell("The ensemble works, and is kept.");
      } else if (!catalog.isConfirmed()) {
        local.tell(
            "No majority of the voters answers. --yes stops the server here, and starts an empty ZooKeeper with new keys. Be sure that the lost machines are off, and not just cut off. Nothing was changed.");
        return;
      } else {
        ClusterBootstrap.run(
            local,
            state.stage() == MachineState.Stage.MEMBER
                ? state.at(MachineState.Stage.PREPARING)
                : state,
            "");
      }
      if (!catalog.isConfirmed()) {
        return;
      }
      local.startServer(state);
    }
    if (catalog.namesAbsentServers()) {
      catalog.recover(local.adminClient(state));
    } else {
      local.tell(
          "Now join each remaining machine with a new 'sandrift cluster token'. Then run 'sandrift cluster recover'.");
    }
  }

  private static boolean hasMajority(LocalMachine local, MachineState state)
      throws SetupException, IOException {
    local.tell("Looking for a majority of the voters.");
    // A stopped member here, or an expired certificate, may be all that is wrong.
    local.services.start(Services.Service.ZOOKEEPER);
    try (CuratorFramework client = local.client(state)) {
      return LocalMachine.connects(client);
    }
  }
}
