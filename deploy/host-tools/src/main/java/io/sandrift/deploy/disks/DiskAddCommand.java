package io.sandrift.deploy.disks;

import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.volume.api.disks.DisksView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.disk.DiskCalls;
import io.sandrift.volume.cli.disk.ServerDisks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code sandrift disk add}: formats devices and adds them to a server, or adds file systems that
 * are already mounted.
 */
@Command(
    name = "add",
    description = {
      "Give a server more disks, and use them at once.",
      "",
      "A device is formatted, and mounted now and at each boot. That needs root on its machine, and can be repeated after an interruption."
    },
    exitCodeList = {
      "3:there is no such server or disk",
      "4:it was refused, and nothing was changed; the message says why"
    },
    footer = {
      "  sandrift disk add /dev/sdb /dev/sdc",
      "  sandrift disk add all --encrypt",
      "  sandrift disk add /srv/sandrift/d3 --server c --disk-class hdd"
    })
final class DiskAddCommand implements Runnable {
  @Parameters(
      arity = "1..*",
      paramLabel = "PATH",
      description =
          "Devices; 'all' for this machine's blank disks; or empty file systems that are mounted directly below store.disks.")
  private List<Path> paths = new ArrayList<>();

  @Option(
      names = "--server",
      paramLabel = "ID",
      description = "The server (default: the one at --admin).")
  private @Nullable String server;

  @Option(
      names = "--directory",
      description = "Accept directories that are no mount points; only for trials.")
  private boolean isDirectory;

  @Option(
      names = "--disk-class",
      paramLabel = "CLASS",
      description =
          "nvme, ssd, hdd, or a name of your own (default: as Linux says; ssd for virtual disks).")
  private @Nullable String diskClass;

  @Mixin private FormatOptions format = new FormatOptions();
  @Mixin private AdminMixin admin = new AdminMixin();
  @Mixin private MachineOptions options;

  DiskAddCommand(Map<String, String> environment) {
    options = new MachineOptions(environment);
  }

  @Override
  public void run() {
    DiskCalls calls = new DiskCalls(admin);
    if (isDirectory || paths.stream().noneMatch(DiskAddCommand::isDevice)) {
      format.requireUnused("name them, such as /dev/sdb");
      if (LocalDisks.isRoot()) {
        LocalMachine.run(
            options, admin.command(), local -> new LocalDisks(local).shareKeysOf(paths));
      }
      calls.printAdded(
          admin
              .connect()
              .post(
                  DiskCalls.DISKS,
                  DiskCalls.addition(
                      paths, server, diskClass, format.refusesEncryption(), isDirectory),
                  DisksView.class));
      return;
    }
    String checked = DiskCalls.checkedClass(diskClass);
    LocalMachine.run(
        options,
        admin.command(),
        local -> {
          LocalDisks disks = new LocalDisks(local);
          DeviceAddition addition =
              new DeviceAddition(disks, format, paths.stream().map(Path::toString).toList());
          ServerDisks own = disks.server(admin, server);
          addition.run(own, checked, List.of());
          calls.printAdded(own.answer());
        });
  }

  private static boolean isDevice(Path path) {
    Path absolute = path.toAbsolutePath().normalize();
    return !Files.isDirectory(path)
        && (path.toString().equals(DeviceAddition.ALL)
            || (absolute.startsWith("/dev") && !absolute.startsWith("/dev/shm")));
  }
}
