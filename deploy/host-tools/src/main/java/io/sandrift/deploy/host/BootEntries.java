package io.sandrift.deploy.host;

import io.sandrift.deploy.devices.SystemTable;
import io.sandrift.deploy.linux.Host;
import io.sandrift.volume.files.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Manages the systemd unit and the fstab entry that reattach one volume at each boot. The unit logs
 * in, and the fstab entry waits for it. open-iscsi's automatic login isn't used, because it stops
 * retrying if the cluster starts later than the host.
 */
final class BootEntries {

  /** Without default dependencies, the boot doesn't wait for the cluster. */
  private static final String UNIT =
      """
      # Written by 'sandrift host attach', and removed by 'sandrift host detach'.
      [Unit]
      Description=Sandrift volume %1$s
      DefaultDependencies=no
      Wants=network-online.target iscsid.service
      After=basic.target network-online.target iscsid.service multipathd.service
      # At shutdown, the volume is unmounted before these end its sessions.
      After=open-iscsi.service iscsi-shutdown.service sandrift-server.service sandrift-shutdown.service
      # Stopping open-iscsi ends all sessions. Its upgrade restarts only iscsid.
      PartOf=open-iscsi.service
      Conflicts=shutdown.target
      Before=shutdown.target

      [Service]
      Type=oneshot
      RemainAfterExit=yes
      EnvironmentFile=-/etc/default/sandrift
      ExecStart="%2$s" host unit %1$s
      ExecStop="%2$s" host unit %1$s --stop

      [Install]
      WantedBy=multi-user.target open-iscsi.service
      """;

  private static final Pattern ON_DEMAND =
      Pattern.compile("[\\s,](noauto|x-systemd\\.automount)[\\s,]");

  final String unit;

  private final String volume;
  private final Host host;
  private final Path root;
  private final AttachmentFile file;
  private final SystemTable fstab;

  BootEntries(String volume, Host host, Path root, AttachmentFile file) {
    this.unit = "sandrift-volume-" + volume + ".service";
    this.volume = volume;
    this.host = host;
    this.root = root;
    this.file = file;
    this.fstab = new SystemTable(root.resolve("etc/fstab"));
  }

  boolean isPossible() {
    return Files.isDirectory(root.resolve("run/systemd/system"));
  }

  /** Whether fstab mounts something else there. */
  boolean isTaken(String point) throws IOException {
    Pattern entry = Pattern.compile("\\S+\\s+" + Pattern.quote(escaped(point)) + "/*\\s.*");
    return fstab.entries().stream()
        .anyMatch(line -> entry.matcher(line).matches() && !isOurs(line));
  }

  /** Whether {@link #add} has nothing to add. */
  boolean areComplete(String point) throws IOException {
    return Files.exists(unitFile())
        && isEnabled()
        && (point.isEmpty() || fstab.entries().stream().anyMatch(this::isOurs));
  }

  private boolean isEnabled() {
    return host.run(Duration.ofSeconds(30), List.of("systemctl", "is-enabled", unit)).exitCode()
        == 0;
  }

  /** A line that exists is kept, with the options that an administrator has added. */
  void add(Attachment attachment, String type) throws IOException {
    writeUnit();
    Closeable lock = file.lockSystemFiles();
    try (lock) {
      if (!attachment.mountPoint().isEmpty() && fstab.entries().stream().noneMatch(this::isOurs)) {
        fstab.add(line(attachment, type));
      }
    }
    host.run("systemctl", "enable", unit);
    host.run("sync", "--file-system", unitFile().toString());
    // The unit waits for the caller's lock.
    host.run("systemctl", "start", "--no-block", unit);
  }

  /** Replaces an earlier version's unit, without restarting it. */
  void renew() throws IOException {
    if (isPossible() && Files.exists(unitFile())) {
      writeUnit();
      if (isEnabled()) {
        host.run("systemctl", "enable", "--no-reload", unit);
      }
      host.run("systemctl", "daemon-reload");
    }
  }

  /**
   * Starts the mount. systemd mounts fstab entries only at boot, so a later start of the unit must
   * request that itself.
   */
  void mountLater(String point) throws IOException {
    if (!point.isEmpty()
        && fstab.entries().stream()
            .anyMatch(line -> isOurs(line) && !ON_DEMAND.matcher(line).find())) {
      host.run(Duration.ofSeconds(30), List.of("systemctl", "start", "--no-block", "--", point));
    }
  }

  private void writeUnit() throws IOException {
    DurableFiles.replace(
        unitFile(), UNIT.formatted(volume, launcher()).getBytes(StandardCharsets.UTF_8));
  }

  void remove() throws IOException {
    Closeable lock = file.lockSystemFiles();
    try (lock) {
      fstab.removeIf(this::isOurs);
    }
    if (Files.exists(unitFile())) {
      host.run(Duration.ofMinutes(4), List.of("systemctl", "disable", "--now", "--no-reload", unit))
          .require("stop " + unit);
      host.run(Duration.ofSeconds(30), List.of("systemctl", "reset-failed", unit));
      Files.delete(unitFile());
      host.run("systemctl", "daemon-reload");
    }
  }

  /**
   * Looks for missing paths in a unit of its own. Updates restart units that have a process, and
   * would restart the mount with this one.
   */
  void addPathsLater() {
    host.run(
        Duration.ofSeconds(30),
        List.of(
            "systemd-run",
            "--no-block",
            "--collect",
            "--unit=sandrift-paths-" + volume,
            "--property=PartOf=" + unit,
            "--property=After=" + unit,
            "--property=EnvironmentFile=-/etc/default/sandrift",
            launcher(),
            "host",
            "unit",
            volume,
            "--paths"));
  }

  boolean isShuttingDown() {
    return host.run(Duration.ofSeconds(30), List.of("systemctl", "is-system-running"))
        .output()
        .startsWith("stopping");
  }

  /** The installed link outlives an upgrade, unlike the directory that it leads to. */
  private static String launcher() {
    return Stream.of("/usr/local/bin", "/usr/bin")
            .anyMatch(directory -> Files.exists(Path.of(directory, "sandrift")))
        ? "sandrift"
        : System.getProperty("sandrift.launcher", "sandrift");
  }

  private String line(Attachment attachment, String type) {
    boolean isReadOnly = attachment.granted().readOnly();
    return "%s %s %s %s%s,_netdev,nofail,x-systemd.device-timeout=0,x-systemd.requires=%s 0 %d"
        .formatted(
            attachment.device(),
            escaped(attachment.mountPoint()),
            type,
            isReadOnly ? "ro" : "discard",
            type.equals("xfs") ? ",nouuid" : "",
            unit,
            isReadOnly ? 0 : 2);
  }

  private boolean isOurs(String line) {
    return List.of(line.split("[\\s,]")).contains("x-systemd.requires=" + unit);
  }

  private Path unitFile() {
    return root.resolve("etc/systemd/system").resolve(unit);
  }

  private static String escaped(String path) {
    return path.replace("\\", "\\134").replace(" ", "\\040");
  }
}
