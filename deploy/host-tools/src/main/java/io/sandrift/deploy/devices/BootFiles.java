package io.sandrift.deploy.devices;

import io.sandrift.server.disks.DiskLabel;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.files.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads and writes the files on the system disk that describe Sandrift's data disks. These are the
 * entries in fstab and crypttab, and, in {@code /etc/sandrift/disks}, the LUKS keys and the marker
 * files of unfinished formatting.
 *
 * @param root the setting {@code store.disks}
 */
public record BootFiles(Path etc, Path root) {
  /**
   * The machine also boots without the disk, and {@code sandrift-trim} trims it. The last option
   * marks the line as Sandrift's.
   */
  private static final String OPTIONS =
      "noatime,nodev,nosuid,nofail,X-fstrim.notrim,x-systemd.before=sandrift-server.service,x-sandrift.disk";

  private static final Pattern LINE =
      Pattern.compile(
          "(UUID=|/dev/mapper/%s)(%s)\\s+(\\S+)\\s.*x-sandrift\\.disk.*"
              .formatted(FormattedDisk.PREFIX, FormattedDisk.UUID_FORM));
  private static final String UNFINISHED = ".unfinished";

  /** How long data without a signature are attributed to an interrupted formatting run. */
  private static final Duration NOTE_LIFE = Duration.ofHours(1);

  public List<FormattedDisk> disks() throws IOException {
    return fstab().entries().stream()
        .map(LINE::matcher)
        .filter(Matcher::matches)
        .map(
            line ->
                new FormattedDisk(
                    Path.of(line.group(3).replace("\\040", " ")),
                    line.group(2),
                    !line.group(1).equals("UUID=")))
        .toList();
  }

  /** The devices that the administrator's own lines name, as written there. */
  Set<String> foreignSources() throws IOException {
    return Stream.concat(
            fstab().entries().stream().filter(LINE.asMatchPredicate().negate()),
            crypttab().entries().stream()
                .filter(line -> !line.startsWith(FormattedDisk.PREFIX))
                .map(line -> line.replaceFirst("\\S+\\s+", "")))
        .map(line -> line.replaceAll("\\s.*|\"", ""))
        .collect(Collectors.toSet());
  }

  /** The first number from this one on whose mount point nothing else claims. */
  int freeNumber(int first, Set<Path> taken) throws IOException {
    String table = String.join("\n", fstab().entries()).replaceAll("/?\\s+", " ");
    for (int number = first; ; number++) {
      Path mount = mountOf(number);
      if (!taken.contains(mount)
          && Files.notExists(mount, LinkOption.NOFOLLOW_LINKS)
          && !table.contains(" " + escaped(mount) + " ")) {
        return number;
      }
    }
  }

  Path mountOf(int number) {
    return root.resolve("d" + number);
  }

  void add(FormattedDisk disk) throws IOException {
    if (disk.isEncrypted()) {
      crypttab().add(crypttabLine(disk));
    }
    fstab()
        .add(
            "%s %s xfs %s 0 0"
                .formatted(
                    disk.isEncrypted() ? disk.mappedDevice() : "UUID=" + disk.uuid(),
                    escaped(disk.mount()),
                    OPTIONS));
  }

  void remove(FormattedDisk disk) throws IOException {
    noteFinished(disk);
    crypttab().removeIf(line -> line.startsWith(disk.mapping()));
    fstab().removeIf(line -> LINE.matcher(line).matches() && line.contains(disk.uuid()));
    Files.deleteIfExists(keyFile(disk));
    Files.deleteIfExists(oldSlotsFile(disk));
  }

  /** Fails if the boot may unlock the disk with anything but the whole of its key file. */
  void requireUnlockedByKeyFile(FormattedDisk disk) throws IOException {
    List<String> lines =
        crypttab().entries().stream().filter(line -> line.startsWith(disk.mapping())).toList();
    String usual =
        "\\S+\\s+\\S+\\s+%s(\\s+(?!.*(key-?slot|keyfile-|keyscript|header|initr)).*)?"
            .formatted(Pattern.quote(keyFile(disk).toString()));
    if (lines.isEmpty() || !lines.stream().allMatch(line -> line.matches(usual))) {
      throw new IOException(
          "the boot may need its old key; give it this line in %s: %s"
              .formatted(etc.resolve("crypttab"), crypttabLine(disk)));
    }
  }

  private String crypttabLine(FormattedDisk disk) {
    return "%s UUID=%s %s luks,discard,nofail,headless=true"
        .formatted(disk.mapping(), disk.uuid(), keyFile(disk));
  }

  /** Lists the key slots that an unfinished change of the disk's key must remove. */
  Path oldSlotsFile(FormattedDisk disk) {
    return directory().resolve(disk.uuid() + ".old-slots");
  }

  /** The key with which the boot unlocks a disk. */
  public Optional<String> key(FormattedDisk disk) throws IOException {
    return Files.exists(keyFile(disk))
        ? Optional.of(Files.readString(keyFile(disk)))
        : Optional.empty();
  }

  /** Whether a disk is meant for this machine's server, and wasn't left by a reset. */
  public boolean isOwn(FormattedDisk disk) {
    return disk.mount().startsWith(root) && !disk.isSetAside();
  }

  Path keyFile(FormattedDisk disk) {
    return directory().resolve(disk.uuid() + ".key");
  }

  void saveKey(FormattedDisk disk, String key) throws IOException {
    DurableFiles.replacePrivate(keyFile(disk), key.getBytes(StandardCharsets.UTF_8), null);
  }

  /** The disks' keys, also of dead or unmounted ones, but not of those that a reset has left. */
  public List<String> keys() throws IOException {
    Set<String> keys = new LinkedHashSet<>();
    for (FormattedDisk disk : disks()) {
      if (isOwn(disk)) {
        key(disk).ifPresent(keys::add);
      }
    }
    return List.copyOf(keys);
  }

  /**
   * Writes the marker of unfinished formatting. It is written before the device is changed, and
   * deleted before it is mounted.
   */
  void noteBegun(FormattedDisk disk, Device device) throws IOException {
    DurableFiles.replace(
        directory().resolve(disk.uuid() + UNFINISHED),
        identity(device).getBytes(StandardCharsets.UTF_8));
  }

  void noteFinished(FormattedDisk disk) throws IOException {
    if (Files.deleteIfExists(directory().resolve(disk.uuid() + UNFINISHED))) {
      DurableFiles.syncDirectory(directory());
    }
  }

  /**
   * Returns the UUID that an interrupted run was giving this device, if the device holds nothing
   * else.
   */
  public Optional<String> unfinished(Device device) throws IOException {
    for (Path file : DiskLabel.mountsBelow(directory())) {
      String name = String.valueOf(file.getFileName());
      String uuid = name.replace(UNFINISHED, "");
      if (name.endsWith(UNFINISHED)
          && (device.signatures().isEmpty()
              ? Files.readString(file).equals(identity(device))
                  && Files.getLastModifiedTime(file)
                      .toInstant()
                      .isAfter(Instant.now().minus(NOTE_LIFE))
              : device.signatures().stream()
                  .allMatch(
                      each -> each.device().equals(device.path()) && each.uuid().equals(uuid)))) {
        return Optional.of(uuid);
      }
    }
    return Optional.empty();
  }

  /** Changes with a reboot, and when another drive gets the device's name. */
  private static String identity(Device device) throws IOException {
    Path sequence = Path.of("/sys/class/block", device.path().replaceFirst(".*/", ""), "diskseq");
    return device
        + " "
        + Files.readAllLines(Path.of("/proc/sys/kernel/random/boot_id"))
        + (Files.exists(sequence) ? Files.readAllLines(sequence) : "");
  }

  /** Keeps other commands from changing disks. Every change needs it. */
  public Closeable lock() throws IOException {
    Files.setPosixFilePermissions(
        Files.createDirectories(directory()), PosixFilePermissions.fromString("rwx------"));
    DurableFiles.syncName(directory());
    FileChannel lock =
        FileChannel.open(
            directory().resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (lock.tryLock() == null) {
      lock.close();
      throw new CommandFailure(
          ExitCode.CONFLICT, "another command is changing this machine's disks; wait for it");
    }
    return lock;
  }

  Path directory() {
    return etc.resolve("sandrift/disks");
  }

  private static String escaped(Path mount) {
    return mount.toString().replace(" ", "\\040");
  }

  private SystemTable fstab() {
    return new SystemTable(etc.resolve("fstab"));
  }

  private SystemTable crypttab() {
    return new SystemTable(etc.resolve("crypttab"));
  }
}
