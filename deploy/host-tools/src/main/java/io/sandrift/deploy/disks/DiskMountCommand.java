package io.sandrift.deploy.disks;

import io.sandrift.deploy.devices.Device;
import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.load.ensemble.roster.RosterException;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.OutputOption;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code sandrift disk mount}: finds, unlocks and mounts the disks that Sandrift has formatted
 * earlier.
 */
@Command(
    name = "mount",
    description = {
      "Find the disks that Sandrift has formatted, unlock them, and mount them now and at each boot.",
      "",
      "For a reinstalled machine, or a disk that was put back; 'cluster join' does it by itself. Erases nothing. Needs root."
    },
    exitCodeList = "3:no disk could be mounted",
    footer = {
      "  sandrift disk mount",
      "  sandrift disk mount /dev/sdb /dev/sdc",
      "  sandrift disk mount --key-file disk.key"
    })
final class DiskMountCommand implements Runnable {

  @Parameters(
      paramLabel = "DEVICE",
      description =
          "Only these (default: all that aren't network disks). A reinstalled machine must name those that another machine could have too, such as SAS and virtual disks.")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--force",
      description =
          "Take the named devices although their server hasn't unmounted them. If another machine has one mounted, this destroys its data.")
  private boolean isForced;

  @Mixin private FormatOptions.KeyFile keyFile = new FormatOptions.KeyFile();
  @Mixin private OutputOption output = new OutputOption();
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private MachineOptions options;

  DiskMountCommand(Map<String, String> environment) {
    options = new MachineOptions(environment);
  }

  @Override
  public void run() {
    if (isForced && names.isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE, "--force needs devices; name each of them");
    }
    LocalDisks.requireRoot();
    LocalMachine.run(options, spec, this::mount);
  }

  private void mount(LocalMachine local) throws IOException, SetupException, SettingsException {
    LocalDisks disks = new LocalDisks(local);
    disks.labelReader.cleanUp();
    List<Device> devices = new ArrayList<>(names.isEmpty() ? disks.mounts.formatted() : List.of());
    for (String name : names) {
      devices.add(disks.scan.named(name));
    }
    List<String> mounts =
        disks
            .adopt(
                devices,
                keyFile.keys(),
                label -> true,
                sight -> isForced || (sight.isClean() && !names.isEmpty()),
                isForced)
            .stream()
            .map(disk -> disk.mount().toString())
            .toList();
    if (mounts.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "no disk was mounted; 'lsblk -f' shows Sandrift's with labels such as sandrift-1");
    }
    try {
      disks.reportOldDisks();
    } catch (SetupException | RosterException | CommandFailure e) {
      local.tell(
          "Warning: a disk has an old key; run 'sandrift disk rotate-key' here once the cluster works.");
    }
    LocalMachine.print(
        spec,
        output.format(),
        "Mounted %d of %s.".formatted(mounts.size(), Words.counted(devices.size(), "disk")),
        Map.of("mounts", mounts));
  }
}
