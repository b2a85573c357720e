package io.sandrift.acceptance.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.deploy.linux.Host;
import io.sandrift.deploy.linux.LinuxSystem;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Stands in for dmsetup on a kernel without the device mapper. Its one snapshot device is a loop
 * device on a copy of the origin.
 */
final class CopyingMapper implements AutoCloseable {

  boolean isInstalled = true;

  private final Host host = new LinuxSystem();
  private final String copy;
  private String name = "";
  private String device = "";

  CopyingMapper(Path directory) {
    this.copy = directory.resolve("overlay").toString();
  }

  Host.Result run(List<String> command) {
    if (!isInstalled) {
      return new Host.Result(127, "", "dmsetup: No such file or directory");
    }
    if (command.contains("create")) {
      String table = command.get(command.indexOf("--table") + 1);
      assertThat(table).matches("0 \\d+ snapshot /dev/\\S+ /dev/loop\\d+ N 8");
      host.run("dd", "bs=1M", "if=" + table.split(" ", -1)[3], "of=" + copy);
      device = host.run("losetup", "--find", "--show", copy).strip();
      name = command.get(command.indexOf("create") + 1);
    } else {
      assertThat(command).contains("remove", name);
      close();
    }
    return new Host.Result(0, "", "");
  }

  /** The file of sysfs that names the device. */
  Optional<String> read(String path) {
    return !isEmpty() && path.equals(device.replace("/dev/", "/sys/class/block/") + "/dm/name")
        ? Optional.of(name)
        : Optional.empty();
  }

  boolean isEmpty() {
    return device.isEmpty();
  }

  @Override
  public void close() {
    if (!isEmpty()) {
      host.run("losetup", "--detach", device);
      device = "";
    }
  }
}
