package io.sandrift.deploy.linux;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lists, creates and removes the machine's mounts. It reads them from the kernel's mount table,
 * because accessing the mount point of a dead disk can hang.
 */
public final class Mounts {

  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");
  private static final Duration UNMOUNT_TIMEOUT = Duration.ofSeconds(50);

  /**
   * @param number the file system's device, as major:minor
   * @param root what is mounted, within that file system
   */
  public record Mount(String number, String root, String point, List<String> flags, String type) {
    public boolean isReadOnly() {
      return flags.contains("ro");
    }
  }

  private final Host host;

  public Mounts(Host host) {
    this.host = host;
  }

  /** The topmost mount at a path. */
  public Optional<Mount> at(String path) {
    String point =
        host.run("realpath", "--canonicalize-missing", "--", path.replaceAll("/[^/]*/*$", "/"))
                .strip()
                .replaceAll("/$", "")
            + "/"
            + Path.of(path).getFileName();
    return all().filter(mount -> mount.point().equals(point)).reduce((lower, upper) -> upper);
  }

  /** Whether the mount shows this disk, as a file system or as a device file. */
  public boolean shows(Mount mount, HostDisks.Disk disk) {
    if (disk.device().isEmpty()) {
      return false;
    }
    return mount.root().equals("/" + disk.device())
        || ReadOnlyDevices.isOn(host, mount.root().replaceFirst("^/", ""), disk)
        || host.read("/sys/class/block/" + disk.device() + "/dev")
            .filter(mount.number()::equals)
            .isPresent();
  }

  /** Whether the file of a device, such as loop3, is mounted anywhere. */
  boolean hasDeviceFile(String device) {
    return all().anyMatch(mount -> mount.root().equals("/" + device));
  }

  public boolean isMounted(HostDisks.Disk disk) {
    return count(disk) > 0;
  }

  /** The number of places at which a disk is mounted. */
  public long count(HostDisks.Disk disk) {
    return all().filter(mount -> shows(mount, disk)).map(Mount::point).distinct().count();
  }

  /** Making a bind mount read-only clears the flags that aren't repeated, such as noexec. */
  public void bind(String source, String target, boolean isReadOnly) {
    List<String> options = new ArrayList<>(List.of("bind"));
    if (isReadOnly) {
      options.add("ro");
      at(source).stream()
          .flatMap(mount -> mount.flags().stream())
          .filter(flag -> flag.startsWith("no"))
          .forEach(options::add);
    }
    host.run("mount", "-o", String.join(",", options), "--", source, target);
  }

  /**
   * Waits until the disk has the cached writes of its file system at a path. An umount that waits
   * for them has left the table already, so a repeated call would log out beneath it.
   *
   * @throws HostFailure if they still wait; one that has failed is lost anyway
   */
  public void flush(String path, HostDisks.Disk disk) {
    if (at(path).filter(mount -> shows(mount, disk)).isPresent()) {
      host.run(UNMOUNT_TIMEOUT, List.of("sync", "--file-system", "--", path));
    }
  }

  public void unmount(String path) {
    while (at(path).isPresent()) {
      host.run(UNMOUNT_TIMEOUT, List.of("umount", "--", path)).require("unmount " + path);
    }
  }

  private Stream<Mount> all() {
    return host.read("/proc/self/mountinfo")
        .orElseThrow(() -> HostFailure.temporary("the table of mounts can't be read"))
        .lines()
        .map(Mounts::parse);
  }

  static Mount parse(String line) {
    List<String> fields = List.of(line.split(" "));
    return new Mount(
        fields.get(2),
        unescaped(fields.get(3)),
        unescaped(fields.get(4)).replaceAll("//deleted$", ""),
        List.of(fields.get(5).split(",")),
        fields.get(fields.indexOf("-") + 1));
  }

  private static String unescaped(String text) {
    return ESCAPE
        .matcher(text)
        .replaceAll(
            code ->
                Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
  }
}
