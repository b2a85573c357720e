package io.sandrift.deploy.machine;

import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.node.setup.ZooKeeperAccess;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminOption;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code sandrift server await-shutdown}: waits until this machine's server may stop. */
@Command(
    name = "await-shutdown",
    description = {
      "Wait until this machine may shut down without cutting off hosts on the cluster's machines.",
      "",
      "It may if the other servers can serve all volumes, and then begins a maintenance of two minutes. It also may once no such host has been logged in for 15 s. Hosts on other machines are not waited for. May be run on all machines at once. Needs root. The unit sandrift-shutdown runs it at each shutdown."
    },
    exitCodeList = {"4:the timeout expired", "6:this user may not do it"},
    footer = "  sandrift server await-shutdown && poweroff")
final class AwaitShutdownCommand implements Runnable {
  private static final Duration SESSION = Duration.ofSeconds(20);

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      defaultValue = "10m",
      converter = TimeConverter.class,
      description = "How long to wait (default ${DEFAULT-VALUE}).")
  private Duration timeout = Duration.ZERO;

  @Mixin private MachineOptions options;
  @Mixin private AdminOption admin = new AdminOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  AwaitShutdownCommand(Map<String, String> environment) {
    options = new MachineOptions(environment);
  }

  @Override
  public void run() {
    LocalMachine.run(
        options,
        spec,
        local -> {
          Optional<MachineState> state = local.directory.state();
          if (state.isPresent()) {
            await(local, options.settings(state.get()), local.adminClient(state.get()));
          } else {
            await(local, options.reader().conclude(), admin.connect());
          }
          local.tell("This machine may shut down.");
        });
  }

  private void await(LocalMachine local, NodeSettings settings, AdminClient client)
      throws IOException, SetupException, SettingsException {
    if (settings.get(ServerSettings.ZOOKEEPER_CONNECT).isEmpty()) {
      new SafeShutdown(client, new RestartLock(null, timeout, local::tell)).await();
      return;
    }
    try (CuratorFramework zookeeper = ZooKeeperAccess.ofSettings(settings).client(SESSION)) {
      zookeeper.start();
      new SafeShutdown(client, new RestartLock(zookeeper, timeout, local::tell)).await();
    }
  }
}
