package io.sandrift.deploy.devices;

import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.Platform;
import io.sandrift.deploy.linux.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** Finds out whether a process, a loop device or the kernel is using a block device. */
public final class DeviceUsers {

  private static final int O_EXCL = 0x80;
  private static final int EBUSY = 16;

  /** These only look at disks. */
  private static final Set<String> WATCHERS =
      Set.of("multipathd", "systemd-udevd", "(udev-worker)", "scsi_id", "smartctl", "smartd");

  private interface LibC extends Library {
    int open(String path, int flags);

    int close(int descriptor);
  }

  private DeviceUsers() {}

  /** Names a user of the disk or of one of its partitions. */
  public static Optional<String> find(Host host, String disk) {
    for (String loop : host.list("/sys/block")) {
      if (host.read("/sys/block/" + loop + "/loop/backing_file").filter(disk::equals).isPresent()) {
        return Optional.of("/dev/" + loop);
      }
    }
    for (String pid : host.list("/proc")) {
      if (Character.isDigit(pid.charAt(0))
          && host.list("/proc/" + pid + "/fd").stream()
              .anyMatch(file -> leadsTo(Path.of("/proc", pid, "fd", file), disk))) {
        Optional<String> program =
            host.read("/proc/" + pid + "/comm").filter(name -> !WATCHERS.contains(name));
        if (program.isPresent()) {
          return Optional.of(program.get() + " (process " + pid + ")");
        }
      }
    }
    return isClaimed(disk)
        ? Optional.of("a mount, perhaps in a container, or by what 'lsblk " + disk + "' shows")
        : Optional.empty();
  }

  private static boolean leadsTo(Path link, String disk) {
    try {
      String file = Files.readSymbolicLink(link).toString();
      return file.equals(disk)
          || (file.startsWith(disk)
              && Files.exists(
                  Path.of(
                      "/sys/class/block",
                      String.valueOf(Path.of(disk).getFileName()),
                      file.substring("/dev/".length()))));
    } catch (IOException closedMeanwhile) {
      return false;
    }
  }

  /** The kernel refuses an exclusive open beside swap, LVM, RAID, and mounts of any namespace. */
  private static boolean isClaimed(String device) {
    LibC c = Native.load(Platform.C_LIBRARY_NAME, LibC.class);
    int descriptor = c.open(device, O_EXCL);
    if (descriptor < 0) {
      return Native.getLastError() == EBUSY;
    }
    c.close(descriptor);
    return false;
  }
}
