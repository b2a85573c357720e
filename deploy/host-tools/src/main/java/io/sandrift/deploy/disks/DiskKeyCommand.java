package io.sandrift.deploy.disks;

import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.server.node.member.DiskKeys;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.OutputOption;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code sandrift disk key}: prints the keys of the cluster's encrypted disks. */
@Command(
    name = "key",
    description = {
      "Print the key of the cluster's encrypted disks, to keep it away from the machines.",
      "",
      "It is needed once all system disks are lost. Needs root."
    },
    exitCodeList = "3:no disk is encrypted",
    footer = {"  ssh root@192.0.2.11 sandrift disk key >disk.key"})
final class DiskKeyCommand implements Runnable {
  @Mixin private OutputOption output = new OutputOption();
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private MachineOptions options;

  DiskKeyCommand(Map<String, String> environment) {
    options = new MachineOptions(environment);
  }

  @Override
  public void run() {
    LocalDisks.requireRoot();
    LocalMachine.run(options, spec, this::print);
  }

  private void print(LocalMachine local) throws IOException, SetupException {
    List<String> keys = new LocalDisks(local).keys(List.of());
    if (keys.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "this machine has no disk key; 'sandrift disk add --encrypt' makes one");
    }
    LocalMachine.print(spec, output.format(), String.join("\n", keys), Map.of("keys", keys));
    if (spec.commandLine().getOut().checkError() || System.out.checkError()) {
      throw new CommandFailure(ExitCode.FAILURE, "the key couldn't be written out");
    }
    if (local.directory.state().isPresent()) {
      DiskKeys.noteSaved(local.directory, keys);
    }
  }
}
