package io.sandrift.deploy.devices;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.server.disks.DiskLabel;
import io.sandrift.volume.files.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * Reads the Sandrift disk label from a block device, to find out which server it belongs to. It
 * writes nothing to the device, because another machine may have it mounted. It mounts with {@code
 * norecovery}, since a plain read-only mount would replay the file system's log.
 */
public record DiskLabelReader(DiskPrograms tools, BootFiles files) {
  private static final String MAPPING = FormattedDisk.PREFIX + "look";

  /**
   * @param isSetAside whether the label is among what {@code cluster reset} has moved
   * @param isClean whether it was unmounted. If not, its log may have a label that doesn't show,
   *     and a machine may be using it
   * @param dataOf the server whose data directory it holds
   */
  public record Inspection(
      Optional<DiskLabel> label, boolean isSetAside, boolean isClean, Optional<String> dataOf) {}

  /**
   * Reads the label of a device that Sandrift has formatted.
   *
   * @throws IOException if it can't be read; says why
   */
  public Inspection inspect(Device device, List<String> keys) throws IOException {
    return inspect(
        device,
        device.ownSignature().orElseThrow(() -> new IOException("Sandrift hasn't formatted it")),
        keys);
  }

  /**
   * Reads each XFS, ext4 and Sandrift LUKS file system on a device and its partitions. An
   * unreadable one is returned as unlabelled and not clean.
   */
  public List<Inspection> inspectAll(Device device, List<String> keys) {
    List<Inspection> inspections = new ArrayList<>();
    // LUKS has two headers.
    for (Device.Signature each : new LinkedHashSet<>(device.signatures())) {
      if (each.type().matches("xfs|ext4") || each.label().startsWith(FormattedDisk.PREFIX)) {
        try {
          inspections.add(inspect(device, each, keys));
        } catch (IOException unreadable) {
          inspections.add(new Inspection(Optional.empty(), false, false, Optional.empty()));
        }
      }
    }
    return inspections;
  }

  private Inspection inspect(Device device, Device.Signature signature, List<String> keys)
      throws IOException {
    try (Closeable alone = files.lock()) {
      FormattedDisk disk =
          new FormattedDisk(Files.createDirectories(mount()), signature.uuid(), true);
      try {
        if (!signature.isLuks()) {
          return read(signature.type(), signature.device());
        }
        if (device.parts().contains(disk.mappedDevice())) {
          return read("xfs", disk.mappedDevice());
        }
        Path key = keyOf(disk, signature.device(), keys);
        tools.run(
            "cryptsetup", "open", "--readonly", "--key-file=" + key, signature.device(), MAPPING);
        return read("xfs", "/dev/mapper/" + MAPPING);
      } finally {
        end();
      }
    }
  }

  /** The disk's own key file if that unlocks the device, or else a scratch file. Needs the lock. */
  Path keyOf(FormattedDisk disk, String device, List<String> keys) throws IOException {
    if (opens(files.keyFile(disk), device)) {
      return files.keyFile(disk);
    }
    tools.require(true);
    for (String key : keys) {
      DurableFiles.replacePrivate(trialKey(), key.getBytes(StandardCharsets.UTF_8), null);
      if (opens(trialKey(), device)) {
        return trialKey();
      }
      Files.delete(trialKey());
    }
    throw new IOException("no known key unlocks it; give its key with --key-file");
  }

  private boolean opens(Path key, String device) {
    return tools.succeeds("cryptsetup", "open", "--test-passphrase", "--key-file=" + key, device);
  }

  private Inspection read(String type, String fileSystem) throws IOException {
    boolean isXfs = type.equals("xfs");
    boolean isClean =
        tools.succeeds(
            "sh",
            "-c",
            isXfs
                ? "xfs_logprint -t \"$0\" | head -20 | grep -q 'state: <CLEAN>'"
                : "dumpe2fs -h \"$0\" | grep '^Filesystem features' | grep -qv needs_recovery",
            fileSystem);
    // ext4 deletes orphaned files unless the device itself is read-only, as this loop device is.
    String options = "ro,norecovery,nodev,nosuid," + (isXfs ? "nouuid" : "loop");
    tools.run("mount", "-t", type, "-o", options, fileSystem, mount().toString());
    Optional<DiskLabel> label = DiskLabel.read(mount());
    for (Path entry : label.isPresent() ? List.<Path>of() : DiskLabel.mountsBelow(mount())) {
      if (String.valueOf(entry.getFileName()).startsWith(FormattedDisk.ASIDE)
          && DiskLabel.read(entry).isPresent()) {
        return new Inspection(DiskLabel.read(entry), true, isClean, dataOf());
      }
    }
    return new Inspection(label, false, isClean, dataOf());
  }

  /** The file system may have been mounted at the data directory, or anywhere above it. */
  private Optional<String> dataOf() throws IOException {
    for (String place : List.of("", "sandrift", "lib/sandrift", "var/lib/sandrift")) {
      Path file = mount().resolve(place).resolve("server.json");
      // A link may lead to this machine's own.
      if (Files.isRegularFile(file) && file.toRealPath().startsWith(mount().toRealPath())) {
        JsonNode identity = Json.MAPPER.readTree(Files.readAllBytes(file));
        if (identity.hasNonNull("dataId")) {
          return Optional.of(identity.path("id").asText());
        }
      }
    }
    return Optional.empty();
  }

  /** Removes the mount and mapping of an interrupted read, which would keep its device in use. */
  public void cleanUp() throws IOException {
    if (Files.exists(mount())) {
      try (Closeable alone = files.lock()) {
        end();
      }
    }
  }

  private void end() throws IOException {
    tools.succeeds("umount", "--lazy", mount().toString());
    Files.deleteIfExists(trialKey());
    if (tools.succeeds("cryptsetup", "status", MAPPING)) {
      tools.run("cryptsetup", "close", MAPPING);
    }
    Files.deleteIfExists(mount());
  }

  private Path mount() {
    return files.directory().resolve("trial");
  }

  private Path trialKey() {
    return files.directory().resolve("trial.key");
  }
}
