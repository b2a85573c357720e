package io.sandrift.deploy.disks;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.deploy.devices.DiskGrowth;
import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.server.disks.DeviceStack;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.disk.DiskCalls;
import io.sandrift.volume.cli.disk.ServerDisks;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code sandrift disk grow}: makes a disk use the space that was added to its device. */
@Command(
    name = "grow",
    description = {
      "Use the space that was added to a disk's device, as after enlarging a virtual disk.",
      "",
      "Extends its partition if that is the drive's last, its LUKS mapping, and its XFS or ext4. Hosts keep working. Can be repeated, but not undone. Needs root, on the disk's machine."
    },
    exitCodeList = {
      "1:a step has failed; the message says which",
      "3:there is no such server or disk",
      "4:the disk is on another machine, doesn't work, or has another file system; or a program or key is missing"
    },
    footer = {"  sandrift disk grow c:d2", "  sandrift disk grow c:d2 -o json"})
final class DiskGrowCommand implements Runnable {
  /** The server checks its devices every ten seconds. */
  private static final Duration NOTICE_TIMEOUT = Duration.ofSeconds(20);

  private static final Duration PAUSE = Duration.ofMillis(500);

  @Parameters(
      index = "0",
      paramLabel = "SERVER:DISK",
      description = "The disk, as 'sandrift disk list' names it.")
  private String disk = "";

  @Mixin private AdminMixin admin = new AdminMixin();
  @Mixin private MachineOptions options;
  @Spec private CommandSpec spec = CommandSpec.create();

  DiskGrowCommand(Map<String, String> environment) {
    options = new MachineOptions(environment);
  }

  @Override
  public void run() {
    List<String> name = DiskCalls.split(disk);
    LocalDisks.requireRoot();
    LocalMachine.run(options, spec, local -> grow(new LocalDisks(local), name.get(0), name.get(1)));
  }

  private void grow(LocalDisks disks, String serverName, String name)
      throws IOException, SetupException, SettingsException {
    if (!disks.runs(serverName) && DiskCalls.list(admin.connect()).value().find(disk).isEmpty()) {
      throw missing();
    }
    ServerDisks server = disks.server(admin, serverName);
    DiskView status = Optional.ofNullable(server.list().get(name)).orElseThrow(this::missing);
    if (status.lacksCopies()) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "disk %s is %s; 'sandrift disk list' says what to do first"
              .formatted(disk, status.state()));
    }
    Path path = Path.of(status.path());
    DeviceStack before = stackAt(path);
    if (!name.equals(ServerDisks.DATA_DIRECTORY) && !before.isMountedAt(path)) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "disk %s is only a directory of the file system at %s; grow that with its own tools"
              .formatted(disk, before.mount()));
    }
    DiskGrowth growth = new DiskGrowth(disks.tools, disks.files);
    growth.rescan(before);
    growth.grow(stackAt(path));
    DeviceStack after = stackAt(path);
    if (after.fileSystemBytes() > before.fileSystemBytes()) {
      awaitNoticed(server, name);
    }
    print(before, after);
  }

  private CommandFailure missing() {
    return new CommandFailure(
        ExitCode.NOT_FOUND, "there is no disk '" + disk + "'; 'sandrift disk list' names them");
  }

  private DeviceStack stackAt(Path path) throws IOException {
    return DeviceStack.at(path)
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCode.CONFLICT,
                    "disk %s is neither XFS nor ext4 on a block device; grow the file system of %s with its own tools, and the server uses the space by itself"
                        .formatted(disk, path)));
  }

  /** So that the next {@code disk list} doesn't advise this command again. */
  private static void awaitNoticed(ServerDisks server, String name) {
    long end = System.nanoTime() + NOTICE_TIMEOUT.toNanos();
    while (Optional.ofNullable(server.list().get(name)).map(DiskView::canGrowToBytes).isPresent()
        && System.nanoTime() - end < 0) {
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  private void print(DeviceStack before, DeviceStack after) {
    boolean hasGrown = after.fileSystemBytes() > before.fileSystemBytes();
    ByteSize size = new ByteSize(after.fileSystemBytes());
    admin.print(
        JsonNodeFactory.instance
            .objectNode()
            .put("disk", disk)
            .put("grown", hasGrown)
            .put("formerBytes", before.fileSystemBytes())
            .put("sizeBytes", after.fileSystemBytes()),
        () ->
            TextTable.ofPairs()
                .row("Disk", disk)
                .row(
                    "File system",
                    hasGrown
                        ? size + ", grown from " + new ByteSize(before.fileSystemBytes())
                        : size + ", unchanged"));
    if (!hasGrown) {
      admin.note(
          "%s has no unused space that the disk can take. Enlarge it first; a partition must be the drive's last, and a logical volume needs lvextend."
              .formatted(after.layers().get(0).device()));
    }
  }
}
