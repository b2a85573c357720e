package io.sandrift.deploy.devices;

import io.sandrift.deploy.linux.Host;
import io.sandrift.server.disks.DeviceStack;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.text.ControlCharacters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Extends a mounted file system, and the partition and LUKS mapping beneath it, to the end of their
 * drive. Each step only adds space, and is skipped if it is done, so a run can be repeated after an
 * interruption.
 */
public record DiskGrowth(DiskPrograms tools, BootFiles files) {
  /** ext4 writes the metadata of all new block groups. */
  private static final Duration TIMEOUT = Duration.ofHours(1);

  /** Makes Linux read the drive's size again. Virtio and NVMe report a new size by themselves. */
  public void rescan(DeviceStack stack) throws IOException {
    DeviceStack.Layer drive = stack.layers().get(0);
    Path rescan = drive.inSysfs().resolve("device/rescan");
    if (Files.exists(rescan)) {
      Files.writeString(rescan, "1");
    } else if (Files.exists(drive.inSysfs().resolve("loop"))) {
      tools.run("losetup", "--set-capacity", drive.device());
    }
  }

  /**
   * @param stack as read after {@link #rescan}
   */
  public void grow(DeviceStack stack) throws IOException {
    String device = "";
    for (DeviceStack.Layer layer : stack.layers()) {
      if (layer.canGrow() && layer.kind() == DeviceStack.Kind.PARTITION) {
        growPartition(device, layer.attribute("partition"));
      } else if (layer.canGrow() && layer.kind() == DeviceStack.Kind.LUKS) {
        growMapping(layer.attribute("dm/name"));
      }
      device = layer.device();
    }
    tools.run(
        TIMEOUT,
        stack.type().equals("xfs")
            ? List.of("xfs_growfs", "-d", stack.mount().toString())
            : List.of("resize2fs", device));
  }

  private void growPartition(String drive, String number) throws IOException {
    if (!tools.succeeds("growpart", "--help")) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "growpart is missing; install cloud-guest-utils, or cloud-utils-growpart on Red Hat's systems");
    }
    Host.Result result = tools.attempt(TIMEOUT, List.of("growpart", drive, number));
    // An MBR, for one, can't describe more than 2 TiB.
    if (result.exitCode() != 0 && !result.output().startsWith("NOCHANGE")) {
      throw new IOException(
          "'growpart %s %s' has failed: %s"
              .formatted(
                  drive,
                  number,
                  ControlCharacters.escapeLine((result.output() + result.errors()).strip())));
    }
  }

  /** LUKS2 keeps the volume key in the kernel's keyring, and so asks for the key again. */
  private void growMapping(String name) throws IOException {
    Optional<FormattedDisk> own =
        files.disks().stream().filter(disk -> disk.mapping().equals(name)).findAny();
    if (own.isPresent()) {
      tools.run("cryptsetup", "resize", "--key-file=" + files.keyFile(own.get()), name);
    } else if (!tools.succeeds("cryptsetup", "resize", "--key-file=/dev/null", name)) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "Sandrift has no key for %1$s; run 'cryptsetup resize %1$s', then repeat"
              .formatted(name));
    }
  }
}
