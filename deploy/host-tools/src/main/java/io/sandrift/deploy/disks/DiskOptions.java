package io.sandrift.deploy.disks;

import io.sandrift.deploy.devices.Device;
import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.SystemdServices;
import io.sandrift.server.node.member.AwaitedDisks;
import io.sandrift.server.node.member.DiskKeys;
import io.sandrift.server.node.member.JoinMessages;
import io.sandrift.server.node.setup.LocalAddress;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.volume.api.cluster.ClusterStatusView;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.disk.DiskCalls;
import io.sandrift.volume.cli.disk.ServerDisks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Defines the option {@code --disks} of {@code cluster init} and {@code cluster join}, and its
 * related options. It also carries out the disk steps of those commands: it mounts the existing
 * disks of a reinstalled machine, formats the chosen devices, and adds them to the server.
 */
public final class DiskOptions {
  @Option(
      names = "--disks",
      paramLabel = "DEVICE",
      split = ",",
      description = "Format and add these devices; 'all' means this machine's blank disks.")
  private List<String> names = new ArrayList<>();

  @Mixin private FormatOptions format = new FormatOptions();

  private @Nullable DeviceAddition addition;

  /** Asks the cluster. */
  public interface Inquiry {
    JoinMessages.Briefing ask() throws IOException, GeneralSecurityException;
  }

  /**
   * Mounts the existing disks of a reinstalled machine. Their labels then give the server's name.
   *
   * @param name as the user has given it
   */
  public void mountOld(LocalMachine local, @Nullable String name, Inquiry cluster)
      throws IOException, GeneralSecurityException, SetupException, SettingsException {
    LocalDisks disks = new LocalDisks(local);
    List<Device> found = formatted(disks);
    JoinMessages.Briefing briefing = found.isEmpty() ? null : cluster.ask();
    if (briefing != null && briefing.disks() != null) {
      AwaitedDisks awaited = briefing.disks();
      // A machine whose Sandrift is stopped still has its disks mounted.
      Set<String> own =
          LocalAddress.all().stream().map(LocalAddress::ip).collect(Collectors.toSet());
      disks.adopt(
          found,
          Stream.concat(format.keyFile.keys().stream(), awaited.keys().stream()).toList(),
          label -> awaited.includes(label) && (name == null || name.equals(label.server().value())),
          sight ->
              name != null
                  || briefing.machines().stream()
                      .map(JoinMessages.KnownMachine::machine)
                      .anyMatch(
                          each ->
                              each.name().equals(sight.label().orElseThrow().server().value())
                                  && own.contains(each.address())),
          false);
    }
  }

  /**
   * The devices that an earlier installation has left, and that may hold a server's data. Changes
   * nothing.
   */
  public List<String> oldDevices(LocalMachine local) throws IOException {
    LocalDisks disks = new LocalDisks(local);
    List<String> old = new ArrayList<>();
    for (Device device : formatted(disks)) {
      boolean isKnown =
          disks.files.unfinished(device).isPresent()
              || disks.files.disks().stream().anyMatch(disk -> disk.isOn(device));
      if (!isKnown
          && disks.labelReader.inspectAll(device, disks.keys(format.keyFile.keys())).stream()
              .anyMatch(its -> !its.isSetAside() && (its.label().isPresent() || !its.isClean()))) {
        old.add(device.path());
      }
    }
    return old;
  }

  /** The devices that Sandrift has formatted, as far as they can be this machine's. */
  private List<Device> formatted(LocalDisks disks) throws IOException {
    // Without the units, this may be one of several trial machines on a computer.
    if (!LocalDisks.isRoot()
        || (names.isEmpty() && !(disks.machine.services instanceof SystemdServices))) {
      return List.of();
    }
    try {
      return disks.mounts.formatted();
    } catch (IOException e) {
      if (names.isEmpty()) {
        return List.of(); // A container may show no devices.
      }
      throw e;
    }
  }

  /**
   * Refuses a new server of a cluster that encrypts, if its copies would go to a plain data
   * directory.
   */
  public void requireEncryption(LocalMachine local)
      throws IOException, SetupException, SettingsException {
    LocalDisks disks = new LocalDisks(local);
    if (names.isEmpty()
        && !format.refusesEncryption()
        && disks.data().isEmpty()
        && disks.isDataDirectoryPlain()) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "this cluster encrypts its disks, and this machine would keep hosts' data readable on its system disk; add '--disks all --encrypt', or agree to that with --no-encrypt");
    }
  }

  /** Returns the options that give a joining machine the same disk setup as this one. */
  public static String suggested(LocalMachine local) throws IOException {
    if (DiskKeys.exist(local.directory)) {
      return " --disks all --encrypt";
    }
    return new LocalDisks(local).files.disks().isEmpty() ? "" : " --disks all";
  }

  /** Refuses or asks, before the machine is set up. */
  public void choose(LocalMachine local, boolean isWitness)
      throws IOException, SetupException, SettingsException {
    if (names.isEmpty()) {
      format.requireUnused("add --disks all");
      return;
    }
    if (isWitness) {
      throw new CommandFailure(ExitCode.USAGE, "a witness stores no volumes; leave out --disks");
    }
    LocalDisks disks = new LocalDisks(local);
    addition = new DeviceAddition(disks, format, names);
    // After the loss of a system disk, the first command line may be run again, with its --wipe.
    addition.choose(disk -> true, null, List.of());
  }

  /**
   * Formats, starts the server, and gives it the disks. The member must be running.
   *
   * @return the cluster's status
   */
  public ClusterStatusView startServer(LocalMachine local, MachineState state)
      throws IOException, SetupException, SettingsException {
    LocalDisks disks = new LocalDisks(local);
    if (LocalDisks.isRoot() && !disks.files.keys().isEmpty()) {
      // After the loss of all system disks, the cluster gets its key back from 'disk mount'.
      disks.shareKeys();
    }
    if (DiskKeys.exist(local.directory)) {
      // A repeated run may have other options than the one that was admitted.
      requireEncryption(local);
    }
    ClusterStatusView status =
        addition == null ? local.startServer(state) : startWith(addition, disks, state);
    if (disks.allowsPlain(format)) {
      serverOf(local, state).allowPlainDataDirectory();
    }
    return status;
  }

  private static ServerDisks serverOf(LocalMachine local, MachineState state)
      throws IOException, SettingsException {
    return new ServerDisks(local.adminClient(state), state.machine().name());
  }

  private static ClusterStatusView startWith(
      DeviceAddition addition, LocalDisks disks, MachineState state)
      throws IOException, SetupException, SettingsException {
    LocalMachine local = disks.machine;
    // A new server gets copies at once. An old one must first say which names its disks have.
    boolean isNew = disks.data().isEmpty() || Files.exists(local.directory.firstDisksFile());
    if (isNew) {
      addition.format(Set.of());
      addition.announce();
    }
    ClusterStatusView status = local.startServer(state);
    ServerDisks server = serverOf(local, state);
    if (!isNew) {
      Set<Path> taken;
      try {
        taken = disks.takenBy(server);
      } catch (CommandFailure e) {
        local.tell(
            "Note: no disk was added, since the server isn't ready; use 'sandrift disk add' once it is.");
        return status;
      }
      addition.format(taken);
    }
    addition.add(server, null);
    DiskCalls.noteOf(server.list().get(ServerDisks.DATA_DIRECTORY)).ifPresent(local::tell);
    return server.client().get("/v1/cluster", ClusterStatusView.class).value();
  }
}
