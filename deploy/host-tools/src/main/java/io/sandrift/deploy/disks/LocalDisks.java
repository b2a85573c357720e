package io.sandrift.deploy.disks;

import io.sandrift.deploy.devices.BootFiles;
import io.sandrift.deploy.devices.Device;
import io.sandrift.deploy.devices.DeviceScan;
import io.sandrift.deploy.devices.DiskKeyChange;
import io.sandrift.deploy.devices.DiskLabelReader;
import io.sandrift.deploy.devices.DiskLabelReader.Inspection;
import io.sandrift.deploy.devices.DiskMounts;
import io.sandrift.deploy.devices.DiskPrograms;
import io.sandrift.deploy.devices.FormattedDisk;
import io.sandrift.deploy.linux.LinuxSystem;
import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.ServerData;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.server.disks.DiskLabel;
import io.sandrift.server.disks.UnencryptedDisks;
import io.sandrift.server.node.member.DiskKeyRotation;
import io.sandrift.server.node.member.DiskKeys;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.volume.api.cluster.ClusterStatusView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.disk.ServerDisks;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;

/**
 * Gives a command access to this machine's Sandrift disks and their encryption keys. It mounts
 * existing disks that belong to this machine, and shares the keys with the cluster.
 */
final class LocalDisks {
  private static final Duration SHARE_TIMEOUT = Duration.ofSeconds(30);

  final LocalMachine machine;
  final DiskPrograms tools = new DiskPrograms(new LinuxSystem());
  final BootFiles files;
  final DeviceScan scan;
  final DiskMounts mounts;
  final DiskLabelReader labelReader;

  LocalDisks(LocalMachine machine) throws IOException {
    this.machine = machine;
    this.files =
        new BootFiles(
            Path.of("/etc"),
            Path.of(machine.options.reader().peek(ServerSettings.STORE_DISKS))
                .toAbsolutePath()
                .normalize());
    this.scan = new DeviceScan(tools, files);
    this.mounts = new DiskMounts(tools, files);
    this.labelReader = new DiskLabelReader(tools, files);
  }

  static boolean isRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  static void requireRoot() {
    if (!isRoot()) {
      throw new CommandFailure(
          ExitCode.DENIED, "devices and their keys need root; run this as root, on their machine");
    }
  }

  private NodeSettings settings() throws IOException, SetupException, SettingsException {
    Optional<MachineState> state = machine.directory.state();
    return state.isPresent()
        ? machine.options.settings(state.get())
        : machine.options.reader().conclude();
  }

  Optional<ServerData> data() throws IOException, SetupException, SettingsException {
    return ServerData.find(settings());
  }

  /**
   * This machine's server.
   *
   * @param meant the server that the user has named; null for the one at {@code --admin}
   */
  ServerDisks server(AdminMixin admin, @Nullable String meant)
      throws IOException, SetupException, SettingsException {
    String name =
        meant != null
            ? meant
            : admin.connect().get("/v1/cluster", ClusterStatusView.class).value().answeredBy();
    if (!runs(name)) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "server %s has no data on this machine; run this on its own machine, with --config if its settings are elsewhere"
              .formatted(name));
    }
    // --admin may lead to another cluster, which has a server of the same name.
    Optional<MachineState> state = machine.directory.state();
    return new ServerDisks(
        state.isPresent() ? machine.adminClient(state.get()) : admin.connect(), name);
  }

  boolean runs(String server) throws IOException, SetupException, SettingsException {
    return data().filter(own -> own.name().equals(server)).isPresent();
  }

  /** The mount points of a server's disks, and those that their names stand for. */
  Set<Path> takenBy(ServerDisks server) {
    return server.list().values().stream()
        .flatMap(disk -> Stream.of(disk.path(), disk.name()))
        .map(each -> files.root().resolve(each))
        .collect(Collectors.toSet());
  }

  void handOver(FormattedDisk disk) throws IOException, SetupException, SettingsException {
    mounts.handOver(disk, ServerData.directory(settings()));
  }

  boolean allowsPlain(FormatOptions options) {
    return options.refusesEncryption() && DiskKeys.exist(machine.directory);
  }

  boolean isDataDirectoryPlain() throws IOException, SetupException, SettingsException {
    return UnencryptedDisks.contains(ServerData.directory(settings()));
  }

  /**
   * Filters out the disks that a machine without server data must not mount. On a shared disk shelf
   * it also sees other machines' disks, and a second mount would destroy their data.
   *
   * @param isOwn whether no other machine can be meant to have a disk
   */
  private List<Device> unclaimed(
      List<Device> devices,
      List<String> keys,
      Predicate<DiskLabel> isWanted,
      Predicate<Inspection> isOwn)
      throws IOException {
    List<Device> free = new ArrayList<>(devices);
    Map<Device, Inspection> wanted = new LinkedHashMap<>();
    for (Device device : devices) {
      if (files.disks().stream().noneMatch(known -> known.isOn(device))) {
        try {
          Inspection inspection = labelReader.inspect(device, keys);
          if (!inspection.isSetAside() && inspection.label().filter(isWanted).isPresent()) {
            wanted.put(device, inspection);
          }
        } catch (IOException e) {
          leave(device, String.valueOf(e.getMessage()));
          free.remove(device);
        }
      }
    }
    Map<Device, String> claimed = claimed(wanted, isOwn);
    claimed.forEach(this::leave);
    free.removeAll(claimed.keySet());
    return free;
  }

  /** Why labelled disks are left alone. A server's disks are taken or left together. */
  static Map<Device, String> claimed(
      Map<Device, Inspection> inspections, Predicate<Inspection> isOwn) {
    Map<String, Map<Device, Inspection>> servers = new TreeMap<>();
    inspections.forEach(
        (device, inspection) ->
            servers
                .computeIfAbsent(
                    inspection.label().orElseThrow().server().value(), any -> new LinkedHashMap<>())
                .put(device, inspection));
    Map<Device, String> reasons = new LinkedHashMap<>();
    List<String> takers = new ArrayList<>();
    servers.forEach(
        (server, its) -> {
          List<Inspection> unconfirmed =
              its.entrySet().stream()
                  .filter(each -> each.getKey().mayBeShared())
                  .map(Map.Entry::getValue)
                  .filter(isOwn.negate())
                  .toList();
          if (unconfirmed.isEmpty()) {
            takers.add(server);
            return;
          }
          String why =
              "another machine may have the disks of server %s; if that server's machine is off for good, or is this one, run 'sandrift disk mount %s%s'"
                  .formatted(
                      server,
                      its.keySet().stream().map(Device::path).collect(Collectors.joining(" ")),
                      unconfirmed.stream().allMatch(Inspection::isClean) ? "" : " --force");
          its.keySet().forEach(device -> reasons.put(device, why));
        });
    if (takers.size() > 1) {
      String why =
          "there are disks of the servers %s; name this machine's with 'sandrift disk mount DEVICE'"
              .formatted(Words.listed(takers));
      inspections.keySet().forEach(device -> reasons.putIfAbsent(device, why));
    }
    return reasons;
  }

  private void leave(Device device, String why) {
    machine.tell(ControlCharacters.escapeLine(device + " is left alone: " + why + "."));
  }

  /** Mounts those of the devices that are wanted, and says why it leaves the others. */
  List<FormattedDisk> adopt(
      List<Device> devices,
      List<String> moreKeys,
      Predicate<DiskLabel> isWanted,
      Predicate<Inspection> isOwn,
      boolean isForced)
      throws IOException, SetupException, SettingsException {
    List<FormattedDisk> adopted = new ArrayList<>();
    // Labels don't prove whose machine this is: an earlier run may have mounted another's disk.
    boolean isServer = Files.exists(ServerData.directory(settings()).resolve("server.json"));
    for (Device device :
        isServer ? devices : unclaimed(devices, keys(moreKeys), isWanted.and(fitsData()), isOwn)) {
      try {
        FormattedDisk disk =
            mounts.adopt(device, keys(moreKeys), isWanted.and(fitsData()), isForced);
        handOver(disk);
        adopted.add(disk);
        machine.tell(ControlCharacters.escapeLine(device + " is mounted at " + disk.mount() + "."));
      } catch (IOException e) {
        leave(device, String.valueOf(e.getMessage()));
      }
    }
    return adopted;
  }

  private Predicate<DiskLabel> fitsData() throws IOException, SetupException, SettingsException {
    Optional<ServerData> own = data();
    return label -> own.isEmpty() || own.get().dataId().equals(label.dataId().toString());
  }

  /** These keys, and then all that this machine has. */
  List<String> keys(List<String> first) throws IOException {
    return Stream.of(first, DiskKeys.stored(machine.directory), files.keys())
        .flatMap(List::stream)
        .distinct()
        .toList();
  }

  /**
   * Shares this machine's keys, and returns the key for new disks, if there is any.
   *
   * @param needsOne whether to make a key if there is none
   */
  Optional<String> keyForNewDisks(List<String> given, boolean needsOne)
      throws IOException, SetupException {
    return shareKeys(given, needsOne, true);
  }

  /** Gives the cluster this machine's keys, and waits until another machine has stored them. */
  void shareKeys() throws IOException, SetupException {
    shareKeys(List.of(), false, false);
  }

  private Optional<String> shareKeys(List<String> given, boolean needsOne, boolean isForNewDisks)
      throws IOException, SetupException {
    List<String> own = keys(given);
    if (machine.directory.state().isEmpty()) {
      if (needsOne && own.isEmpty()) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            "only a cluster of 'sandrift cluster init' keeps keys; make one with 'openssl rand -hex 32', keep a copy elsewhere, and give it with --key-file");
      }
      return own.stream().findFirst();
    }
    try (CuratorFramework client = machine.connect(machine.requireMember())) {
      DiskKeys.share(client, own, needsOne);
      DiskKeys shared = awaitStored(client);
      if (!given.isEmpty()) {
        DiskKeys.noteSaved(machine.directory, given);
      }
      if (shared.rotation() == null) {
        return Stream.concat(given.stream(), shared.keys().stream()).findFirst();
      }
      reportOldDisks(client, shared.rotation());
      if (isForNewDisks) {
        requireSaved(DiskKeys.shareStored(client, machine.directory));
      }
      // A given key may be the one that was stolen.
      return shared.keys().stream().findFirst();
    }
  }

  /** Returns the cluster's keys once two machines have stored them, or else its only machine. */
  DiskKeys awaitStored(CuratorFramework client) throws IOException {
    long end = System.nanoTime() + SHARE_TIMEOUT.toNanos();
    List<Machine> all = LocalMachine.require(new RosterZnodes(client)).roster().machines();
    while (true) {
      DiskKeys shared = DiskKeys.shareStored(client, machine.directory);
      if (shared.keys().isEmpty()
          || (all.stream().filter(each -> shared.holders().contains(each.number())).count()
                  >= Math.min(2, all.size())
              && isStoredHere(shared))) {
        return shared;
      }
      if (System.nanoTime() - end > 0) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            "too few machines have stored the disks' key; start sandrift-zookeeper here and on the others, or restart them after an upgrade, then repeat");
      }
      LockSupport.parkNanos(Duration.ofMillis(300).toNanos());
    }
  }

  /** After a rotation has begun, {@code disk key} must print its key on this machine. */
  private boolean isStoredHere(DiskKeys shared) throws IOException {
    return shared.rotation() == null
        || DiskKeys.stored(machine.directory).containsAll(shared.keys());
  }

  /** Keeps a disk from depending on a new key of which the administrator has no copy. */
  static void requireSaved(DiskKeys keys) {
    if (keys.rotation() != null && !keys.rotation().saved()) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "save the new disk key before any disk gets it: keep the output of 'sandrift disk key' outside the cluster. Then run 'sandrift disk rotate-key' on each server's machine");
    }
  }

  /**
   * Tells the cluster of unlocked disks whose key a rotation has replaced, as after an old disk was
   * put back. Contacts ZooKeeper only if there is such a disk.
   */
  void reportOldDisks() throws IOException, SetupException {
    Optional<DiskKeyRotation> rotation = DiskKeys.storedRotation(machine.directory);
    if (rotation.isPresent() && !oldDisks(rotation.get()).isEmpty()) {
      try (CuratorFramework client = machine.connect(machine.requireMember())) {
        reportOldDisks(client, rotation.get());
      }
    }
  }

  private void reportOldDisks(CuratorFramework client, DiskKeyRotation rotation)
      throws IOException, SetupException {
    Set<String> old = oldDisks(rotation);
    if (!old.isEmpty()) {
      DiskKeys.reportOldDisks(client, machine.requireMember().machine().name(), old);
    }
  }

  private Set<String> oldDisks(DiskKeyRotation rotation) throws IOException {
    Set<String> old = new TreeSet<>();
    for (FormattedDisk disk : files.disks()) {
      if (files.isOwn(disk)
          && files.key(disk).filter(key -> !rotation.leadsTo(key)).isPresent()
          && new DiskKeyChange(tools, files).isUnlocked(disk)) {
        old.add(disk.name());
      }
    }
    return old;
  }

  /** Must precede the addition of disks that were formatted earlier, maybe for another cluster. */
  void shareKeysOf(List<Path> paths) throws IOException, SetupException {
    List<Path> wanted = paths.stream().map(path -> path.toAbsolutePath().normalize()).toList();
    if (files.disks().stream()
        .anyMatch(disk -> disk.isEncrypted() && wanted.contains(disk.mount()))) {
      shareKeys();
    }
  }

  /** Unmounts a disk for good, if Sandrift has formatted it, and the server no longer lists it. */
  boolean release(ServerDisks server, Path mount) throws IOException {
    for (FormattedDisk disk : files.disks()) {
      if (disk.mount().equals(mount) && !server.mounts().contains(mount)) {
        mounts.release(disk);
        return true;
      }
    }
    return false;
  }
}
