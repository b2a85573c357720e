package io.sandrift.deploy.machine;

import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.server.node.member.LocalNames;
import io.sandrift.server.node.member.MachineProfile;
import io.sandrift.server.node.member.MemberProcess;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code sandrift zookeeper}: runs this machine's ZooKeeper member in the foreground. */
@Command(
    name = "zookeeper",
    description = {
      "Run this machine's ZooKeeper member in the foreground, until Ctrl-C or SIGTERM.",
      "",
      "'sandrift cluster init' and 'join' start it. It also admits new machines, and renews this machine's certificate."
    },
    exitCodeList = {
      "0:the machine was removed from the cluster",
      "1:it can't run; the message says why",
      "4:this machine is in no cluster"
    },
    footer = "  sandrift zookeeper --config /etc/sandrift/sandrift.yaml")
final class ZooKeeperCommand implements Runnable {

  @Mixin private MachineOptions options;
  @Spec private CommandSpec spec = CommandSpec.create();

  ZooKeeperCommand(Map<String, String> environment) {
    options = new MachineOptions(environment);
  }

  @Override
  public void run() {
    LocalMachine.run(
        options,
        spec,
        local -> {
          if (local
              .directory
              .state()
              .filter(found -> found.stage() == MachineState.Stage.REMOVED)
              .isPresent()) {
            // The process that learned of the removal may have been killed.
            local.directory.erase();
          }
          MachineState state = local.requireMember();
          if (state.networks().names().isEmpty()) {
            // An older version has set this machine up.
            state = LocalNames.addTo(state);
            local.directory.save(state);
          }
          // A wrong setting of the server must not cost the cluster a vote.
          SettingsReader settings = options.reader();
          System.setProperty("sandrift.log.format", settings.peek(ServerSettings.LOG_FORMAT));
          new MemberProcess(
                  local.directory,
                  state,
                  MachineProfile.of(local.directory, state, settings.peek(ServerSettings.PORTALS)),
                  settings.peek(ServerSettings.REPLICATION_REBUILD_AFTER))
              .run();
        });
  }
}
