package io.sandrift.deploy.devices;

import static org.awaitility.Awaitility.await;

import io.sandrift.deploy.linux.Host;
import io.sandrift.deploy.linux.LinuxSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A machine whose only devices are loop devices, and whose /etc is a scratch directory. All
 * programs are the real ones. Only device-mapper is imitated, by a second loop device.
 */
final class LoopMachine implements Host, AutoCloseable {
  /** Stands for the end of the process. */
  static final class CutOff extends Error {
    private static final long serialVersionUID = 1;
  }

  final DiskPrograms tools = new DiskPrograms(this);
  BootFiles files;
  Predicate<List<String>> cutsOffAfter = command -> false;
  Predicate<List<String>> fails = command -> false;

  /** Commands that report success, but do nothing. */
  Predicate<List<String>> ignores = command -> false;

  final Map<String, String> madeUpFiles = new HashMap<>(Map.of("/proc/misc", "device-mapper"));

  /** Replaces the output of lsblk, unless it is empty. */
  String listing = "";

  private final Host real = new LinuxSystem();
  private final Path directory;
  private final List<String> devices = new ArrayList<>();
  private final Map<String, String> mappings = new HashMap<>();

  LoopMachine(Path directory) throws IOException {
    this.directory = directory;
    reinstall();
  }

  void reinstall() throws IOException {
    stop();
    Path system = Files.createTempDirectory(directory, "system");
    files = new BootFiles(Files.createDirectory(system.resolve("etc")), system.resolve("srv"));
  }

  String newDevice() {
    String image = directory.resolve("image" + devices.size()).toString();
    real.run("truncate", "--size=400M", image);
    String device = real.run("losetup", "--find", "--show", image).strip();
    devices.add(device);
    // Another test's losetup that wanted the same device keeps it open until it tries again.
    await().pollDelay(Duration.ZERO).until(() -> DeviceUsers.find(real, device).isEmpty());
    return device;
  }

  @Override
  public Result run(Duration limit, List<String> command) {
    if (ignores.test(command)) {
      return new Result(0, "", "");
    }
    Result result =
        fails.test(command) ? new Result(1, "", "busy") : imitate(limit, new ArrayList<>(command));
    if (cutsOffAfter.test(command)) {
      throw new CutOff();
    }
    return result;
  }

  private Result imitate(Duration limit, List<String> command) {
    String line = String.join(" ", command);
    String last = command.get(command.size() - 1);
    String mapped = "/dev/mapper/" + last;
    if (line.startsWith("lsblk") && !listing.isEmpty()) {
      return new Result(0, listing, "");
    } else if (line.startsWith("lsblk") && !last.startsWith("/dev")) {
      command.addAll(devices);
    } else if (line.startsWith("cryptsetup status")) {
      return mappings.containsKey(mapped)
          ? new Result(0, "  device:  " + beneath(mappings.get(mapped)) + "\n", "")
          : new Result(4, "", "");
    } else if (line.startsWith("cryptsetup close")) {
      Optional.ofNullable(mappings.remove(mapped)).ifPresent(this::detach);
      return new Result(0, "", "");
    } else if (line.startsWith("cryptsetup resize")) {
      String loop = mappings.get(mapped);

      Result check =
          real.run(
              limit,
              List.of("cryptsetup", "open", "--test-passphrase", command.get(2), beneath(loop)));
      return check.exitCode() != 0
          ? check
          : real.run(limit, List.of("losetup", "--set-capacity", loop));
    } else if (line.startsWith("cryptsetup open") && !line.contains("--test-passphrase")) {
      command.set(command.size() - 1, "--test-passphrase");
      mappings.put(
          mapped,
          real.run("losetup", "--find", "--show", "--offset=16M", command.get(command.size() - 2))
              .strip());
    }
    command.replaceAll(word -> mappings.getOrDefault(word, word));
    return real.run(limit, command);
  }

  @Override
  public Result runInNamespacesOf(String daemon, Duration limit, List<String> command) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Optional<String> read(String path) {
    return Optional.ofNullable(madeUpFiles.get(path)).or(() -> real.read(path));
  }

  /** Hides systemd and udev. */
  @Override
  public List<String> list(String path) {
    return path.startsWith("/proc") ? real.list(path) : List.of();
  }

  /** Unmounts and locks all, as a shutdown does. */
  void stop() {
    real.run("findmnt", "--list", "--output=TARGET")
        .lines()
        .filter(mount -> mount.startsWith(directory + "/"))
        .forEach(mount -> real.run("umount", mount.strip()));
    mappings.values().forEach(this::detach);
    mappings.clear();
  }

  private String beneath(String loop) {
    return real.run("losetup", "--noheadings", "--output=BACK-FILE", loop).strip();
  }

  private void detach(String loop) {
    real.run("losetup", "--detach", loop);
  }

  @Override
  public void close() {
    stop();
    devices.forEach(this::detach);
  }
}
