package io.sandrift.deploy.disks;

import io.sandrift.deploy.devices.Device;
import io.sandrift.deploy.devices.DeviceFormatter;
import io.sandrift.deploy.devices.DevicePlan;
import io.sandrift.deploy.devices.DiskLabelReader;
import io.sandrift.deploy.devices.FormattedDisk;
import io.sandrift.server.node.member.DiskKeys;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.disk.ServerDisks;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns block devices into disks of this machine's server, in three steps: choose the devices,
 * format them, and add them to the server.
 */
final class DeviceAddition {
  static final String ALL = "all";

  private final LocalDisks disks;
  private final FormatOptions options;
  private final List<String> names;
  private final List<FormattedDisk> formatted = new ArrayList<>();
  private DevicePlan plan = DevicePlan.NONE;

  DeviceAddition(LocalDisks disks, FormatOptions options, List<String> names) {
    this.disks = disks;
    this.options = options;
    this.names = names;
    if (names.contains(ALL) && (names.size() > 1 || options.wipes)) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "'all' stands alone, and means the blank disks; to wipe devices, name each of them");
    }
    LocalDisks.requireRoot();
  }

  /**
   * All steps, beside a running server.
   *
   * @param moreLosses what else the command will erase
   */
  void run(ServerDisks server, @Nullable String diskClass, List<String> moreLosses)
      throws IOException, SetupException, SettingsException {
    Set<Path> taken = disks.takenBy(server);
    choose(disk -> taken.contains(disk.mount()), WipeCheck.of(server), moreLosses);
    format(taken);
    add(server, diskClass);
  }

  /**
   * Shows what will be erased, and asks. Changes nothing.
   *
   * @param cluster null if there is none to ask yet
   */
  void choose(
      Predicate<FormattedDisk> isNeeded, @Nullable WipeCheck cluster, List<String> moreLosses)
      throws IOException {
    disks.labelReader.cleanUp();
    if (names.contains(ALL)) {
      plan = DevicePlan.ofAll(disks.scan.all(), disks.files);
    } else {
      List<Device> devices = new ArrayList<>();
      for (String name : names) {
        devices.add(disks.scan.named(name));
      }
      plan = DevicePlan.ofNamed(devices, disks.files, options.wipes, isNeeded, cluster != null);
    }
    plan.skipped().forEach(why -> tell("Skipping " + why + "."));
    plan.kept()
        .forEach(
            (disk, device) -> {
              if (Boolean.TRUE.equals(options.encrypts) && !disk.isEncrypted()) {
                throw new CommandFailure(
                    ExitCode.CONFLICT,
                    "%s is the disk %s, which isn't encrypted; name only other devices, or remove it, and add it with --wipe"
                        .formatted(device.path(), disk.mount()));
              }
              tell("Keeping " + device + ": it is the disk " + disk.mount() + ".");
            });
    if (!plan.toFormat().isEmpty()) {
      boolean hasKeys = !disks.keys(options.keyFile.keys()).isEmpty();
      disks.tools.require(Objects.requireNonNullElse(options.encrypts, hasKeys));

    } else if (plan.kept().isEmpty()) {
      throw new CommandFailure(
          ExitCode.CONFLICT, "this machine has no blank disk; nothing was changed");
    }
    List<String> losses = new ArrayList<>();
    for (Device device : plan.toFormat()) {
      losses.add(
          device
              + (device.contents().isEmpty()
                  ? ", blank"
                  : ", which holds " + checkedContents(device, cluster)));
    }
    losses.addAll(moreLosses);
    ask(losses);
  }

  private String checkedContents(Device device, @Nullable WipeCheck cluster) throws IOException {
    // Without --wipe, it has only what an interrupted run has written.
    if (!options.wipes || disks.files.unfinished(device).isPresent()) {
      return device.contents();
    }
    List<DiskLabelReader.Inspection> inspections =
        disks.labelReader.inspectAll(device, disks.keys(options.keyFile.keys()));
    return cluster == null
        ? WipeCheck.withoutCluster(device, inspections)
        : cluster.require(device, inspections);
  }

  private void ask(List<String> losses) {
    if (losses.isEmpty()) {
      return;
    }
    tell("This erases:");
    losses.forEach(loss -> tell("  " + loss));
    options.consent.require(() -> "Continue?", ExitCode.CONFLICT);
  }

  /**
   * Formats the chosen devices. The key is stored in the cluster before the first disk is encrypted
   * with it.
   */
  void format(Set<Path> taken) throws IOException, SetupException, SettingsException {
    if (plan.toFormat().isEmpty()) {
      return;
    }
    Optional<String> key =
        options.refusesEncryption()
            ? Optional.empty()
            : disks.keyForNewDisks(options.keyFile.keys(), options.encrypts != null);
    disks.tools.require(key.isPresent());
    DeviceFormatter formatter = new DeviceFormatter(disks.tools, disks.files);
    List<Device> devices =
        key.isPresent() ? formatter.overwrite(plan.toFormat(), this::tell) : plan.toFormat();
    if (!devices.equals(plan.toFormat())) {
      // Overwriting may take a day, in which a rotation can retire the key.
      key = disks.keyForNewDisks(options.keyFile.keys(), true);
    }
    for (Device device : devices) {
      tell((key.isPresent() ? "Encrypting and formatting " : "Formatting ") + device.path() + ".");
      FormattedDisk disk = formatter.format(device, key, taken);
      disks.handOver(disk);
      formatted.add(disk);
      // A rotation may have begun since the key was chosen.
      disks.reportOldDisks();
    }
  }

  void add(ServerDisks server, @Nullable String diskClass)
      throws IOException, SetupException, SettingsException {
    if (!formatted.isEmpty()) {
      server.add(
          formatted.stream().map(FormattedDisk::mount).toList(),
          diskClass,
          disks.allowsPlain(options));
    }
    disks.shareKeysOf(plan.kept().keySet().stream().map(FormattedDisk::mount).toList());
    Set<Path> listed = server.mounts();
    for (Map.Entry<FormattedDisk, Device> kept : plan.kept().entrySet()) {
      if (!listed.contains(kept.getKey().mount())) {
        finish(kept.getKey(), kept.getValue(), server, diskClass);
      }
    }
    disks.reportOldDisks();
    if (chosen().map(FormattedDisk::mount).noneMatch(server.mounts()::contains)) {
      throw new CommandFailure(ExitCode.CONFLICT, "no disk was added; the warnings say why");
    }
    if (chosen().anyMatch(FormattedDisk::isEncrypted) && !server.drainDataDirectoryIfPossible()) {
      tell(
          "Warning: the data directory still takes copies, and isn't encrypted; run 'sandrift disk drain %s:data-dir'."
              .formatted(server.server()));
    }
    DiskKeys.risk(disks.machine.directory).ifPresent(risk -> tell("Warning: " + risk + "."));
  }

  /** Has a new server add the encrypted disks while it starts, before it gets any copy. */
  void announce() throws IOException, SetupException, SettingsException {
    if (chosen().findAny().isEmpty() || !chosen().allMatch(FormattedDisk::isEncrypted)) {
      return;
    }
    // The server doesn't start without these disks, and an earlier run may have left one half made.
    for (Map.Entry<FormattedDisk, Device> kept : plan.kept().entrySet()) {
      disks.mounts.mount(kept.getKey(), kept.getValue());
      disks.handOver(kept.getKey());
    }
    List<Path> usable =
        chosen().filter(disk -> !disk.isSetAside()).map(FormattedDisk::mount).toList();
    if (usable.isEmpty()) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "the disks hold only the data from before 'cluster reset'; delete the folder before-reset-* in %s, or name a blank disk, and repeat"
              .formatted(Words.listed(chosen().map(FormattedDisk::mount).toList())));
    }
    disks.machine.directory.write(
        disks.machine.directory.firstDisksFile(),
        usable.stream().map(mount -> mount + "\n").collect(Collectors.joining()));
  }

  private Stream<FormattedDisk> chosen() {
    return Stream.concat(formatted.stream(), plan.kept().keySet().stream());
  }

  /** Adds a disk that an earlier run has formatted. */
  private void finish(
      FormattedDisk disk, Device device, ServerDisks server, @Nullable String diskClass)
      throws IOException, SetupException, SettingsException {
    disks.mounts.mount(disk, device);
    disks.handOver(disk);
    try {
      server.add(List.of(disk.mount()), diskClass, disks.allowsPlain(options));
    } catch (CommandFailure e) {
      if (e.exitCode() != ExitCode.CONFLICT) {
        throw e;
      }
      String why =
          "%s. To erase it, run 'umount %s' and 'sandrift disk add %s --wipe'"
              .formatted(e.getMessage(), disk.mount(), device.path());
      if (!names.contains(ALL)) {
        throw new CommandFailure(ExitCode.CONFLICT, why, e);
      }
      tell("Warning: " + why + ".");
    }
  }

  private void tell(String line) {
    disks.machine.tell(ControlCharacters.escapeLine(line));
  }
}
