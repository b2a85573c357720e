package io.sandrift.deploy.disks;

import io.sandrift.deploy.devices.Device;
import io.sandrift.deploy.devices.FormattedDisk;
import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.disk.DiskCalls;
import io.sandrift.volume.cli.disk.ServerDisks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code sandrift disk replace}: adds a new device to a server, and then removes an old disk. */
@Command(
    name = "replace",
    description = {
      "Format and add a device, then remove and unmount a disk, whether it works or is dead.",
      "",
      "Needs root on the disk's machine. Can be repeated after an interruption."
    },
    exitCodeList = {"3:there is no such disk", "4:a step was refused; the message says why"},
    footer = {"  sandrift disk replace c:d2 /dev/sdd"})
final class DiskReplaceCommand implements Runnable {

  @Parameters(
      index = "0",
      paramLabel = "SERVER:DISK",
      description = "The old disk, as 'sandrift disk list' names it.")
  private String disk = "";

  @Parameters(index = "1", paramLabel = "DEVICE", description = "The new device.")
  private String device = "";

  @Option(
      names = "--disk-class",
      paramLabel = "CLASS",
      description = "The new disk's class (default: the old one's).")
  private @Nullable String diskClass;

  @Option(
      names = "--accept-loss",
      description = "Remove a dead disk even if it has the only copy of some data.")
  private boolean acceptsLoss;

  @Mixin private FormatOptions format = new FormatOptions();
  @Mixin private AdminMixin admin = new AdminMixin();
  @Mixin private MachineOptions options;

  DiskReplaceCommand(Map<String, String> environment) {
    options = new MachineOptions(environment);
  }

  @Override
  public void run() {
    LocalMachine.run(options, admin.command(), this::replace);
  }

  private void replace(LocalMachine local) throws IOException, SetupException, SettingsException {
    List<String> name = DiskCalls.split(disk);
    if (name.get(1).equals(ServerDisks.DATA_DIRECTORY) || device.equals(DeviceAddition.ALL)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "name an added disk and one device; the data directory can only be drained");
    }
    LocalDisks disks = new LocalDisks(local);
    DeviceAddition addition = new DeviceAddition(disks, format, List.of(device));
    ServerDisks server = disks.server(admin, name.get(0));
    DiskView old = server.list().get(name.get(1));
    Device found = disks.scan.named(device);
    Optional<Path> mount =
        disks.files.disks().stream()
            .filter(each -> each.isOn(found))
            .map(FormattedDisk::mount)
            .findFirst();
    if (old != null) {
      if (mount.equals(Optional.of(Path.of(old.path())))) {
        throw new CommandFailure(
            ExitCode.CONFLICT, device + " is " + disk + " itself; name the new device");
      }
      if (format.encrypts == null && old.encrypts()) {
        format.encrypts = true;
      }

      addition.run(
          server,
          diskClass == null ? old.diskClass() : DiskCalls.checkedClass(diskClass),
          List.of(
              "%s, which is %s%s; %s"
                  .formatted(
                      disk,
                      old.state(),
                      old.whereabouts(),
                      acceptsLoss ? DiskRemoval.lossOf(disk) : "its copies are moved or rebuilt")));
    } else if (mount.filter(server.mounts()::contains).isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "there is no disk '%s'; if it was removed, run 'sandrift disk add %s'"
              .formatted(disk, device));
    }
    new DiskRemoval(disk, admin, server::client, options).run(acceptsLoss);
  }
}
