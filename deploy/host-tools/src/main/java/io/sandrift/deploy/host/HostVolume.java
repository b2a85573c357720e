package io.sandrift.deploy.host;

import io.sandrift.deploy.devices.DeviceUsers;
import io.sandrift.deploy.linux.FileSystems;
import io.sandrift.deploy.linux.Host;
import io.sandrift.deploy.linux.HostDisks;
import io.sandrift.deploy.linux.HostFailure;
import io.sandrift.deploy.linux.Login;
import io.sandrift.deploy.linux.Mounts;
import io.sandrift.deploy.linux.OpenIscsi;
import io.sandrift.deploy.linux.ShortHash;
import io.sandrift.deploy.linux.TargetQueries;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Manages one volume's iSCSI sessions and mount on this host. Every step is idempotent. */
final class HostVolume {

  private static final FileSystems.Advice ADVICE =
      new FileSystems.Advice(
          "if its first --format was interrupted and it was never used, detach it, delete it and create it anew. Otherwise attach it without --mount, and look at the device",
          "leave out --format for ext4 or XFS, and also --mount for anything else",
          "see 'dmesg'",
          "mount it for writing once");

  final String name;
  final AttachmentFile file;
  final BootEntries boot;
  final HostSetup setup;

  private final Host host;
  private final HostDisks disks;
  private final Mounts mounts;
  private final FileSystems fileSystems;
  private final SnapshotOverlay overlay;

  /**
   * The iface name. It differs from the CSI driver's names, or that driver would treat the sessions
   * as its own.
   */
  private final String key;

  HostVolume(String name, Host host, HostDisks disks, Path root) {
    Path state = root.resolve("var/lib/sandrift-host");
    this.name = name;
    this.file = new AttachmentFile(state, name);
    this.boot = new BootEntries(name, host, root, file);
    this.setup = new HostSetup(host, root);
    this.host = host;
    this.disks = disks;
    this.mounts = new Mounts(host);
    this.fileSystems = new FileSystems(host, state + "/formatting", ADVICE);
    this.key = "sandrift-host-" + ShortHash.of(name);
    this.overlay = new SnapshotOverlay(host, key, state);
  }

  /**
   * What {@code host attach} can change on this host.
   *
   * @param fileSystemBytes 0 if the volume isn't mounted
   */
  record State(Set<String> portals, String sectors, long fileSystemBytes, boolean hasBootEntries) {}

  State state(String point) throws IOException {
    Optional<HostDisks.Disk> disk = disks.find(key);
    return new State(
        Set.copyOf(disk.map(HostDisks.Disk::portals).orElse(List.of())),
        disk.flatMap(its -> host.read("/sys/class/block/" + its.device() + "/size")).orElse(""),
        disk.flatMap(its -> mountOf(its, point)).isPresent() ? new File(point).getTotalSpace() : 0,
        boot.areComplete(point));
  }

  boolean isSnapshot() {
    return name.contains(":");
  }

  /**
   * Whether the volume is reattached at boot. A snapshot is not, since it may have expired by then.
   */
  boolean returnsAtBoot() {
    return !isSnapshot() && boot.isPossible();
  }

  /** Brings what an earlier version has set up to this version's state. */
  void renew(Attachment attachment) throws IOException {
    boot.renew();
    if (isConnected()) {
      logIn(attachment);
    }
  }

  /**
   * Converts the iface if release 0.4 has made it, so that no other volume is taken for this one.
   * Every command begins with this, since a host without the Debian package gets no renewal.
   */
  void convertOldIface() throws IOException {
    file.read().map(Attachment::login).ifPresent(login -> disks.claim(key, login));
    disks.repairOldRecords();
  }

  boolean isOfAnotherMachine(Attachment attachment) {
    return !attachment.machine().equals(setup.machine());
  }

  /** A clone would mount the file system beside its original. */
  void requireOwn(Attachment attachment) {
    if (isOfAnotherMachine(attachment)) {
      throw conflict(
          "volume '%s' was attached to the machine that this one is a copy of; 'sandrift host detach %s' forgets it here, and leaves that machine alone"
              .formatted(name, name));
    }
  }

  HostDisks.Disk logIn(Attachment attachment) throws IOException {
    requireOwn(attachment);
    HostDisks.Disk disk = disks.connect(key, attachment.granted(), attachment.secret());
    setup.retryWithoutLimit(disk);
    return disk;
  }

  boolean isConnected() {
    return disks.find(key).filter(HostDisks.Disk::isUp).isPresent();
  }

  /** Fails the I/O that waits for a server, if none is connected. */
  void abandonIfUnreachable() {
    disks.find(key).filter(disk -> !disk.isUp()).ifPresent(disks::cutOff);
  }

  void rescan(HostDisks.Disk disk) {
    disks.rescan(disk);
  }

  boolean lacksPaths(Attachment attachment) {
    Login login = attachment.granted();
    int wanted = login.multipath() ? Math.min(login.portals().size(), OpenIscsi.MAX_PATHS) : 1;
    return disks.find(key).filter(disk -> disk.portals().size() < wanted).isPresent();
  }

  boolean isFenced(Attachment attachment) {
    Login login = attachment.granted();
    return isShutOut(
        new HostDisks.Disk(key, login.initiator(), login.target(), login.portals(), "", false),
        false);
  }

  /** A target is also missing while its server can't open it, so that alone proves nothing. */
  private static boolean isShutOut(HostDisks.Disk disk, boolean isEnded) {
    TargetQueries.Admission admission = TargetQueries.admission(disk);
    return admission == TargetQueries.Admission.FENCED
        || (admission == TargetQueries.Admission.NO_TARGET && isEnded);
  }

  /** Refuses a directory where the mount would hide something. */
  void requireFree(String point) throws IOException {
    boolean isOurs = disks.find(key).flatMap(disk -> mountOf(disk, point)).isPresent();
    if (boot.isTaken(point)) {
      throw conflict("/etc/fstab mounts something else at " + point + "; choose another directory");
    }
    if (!isOurs
        && (mounts.at(point).isPresent()
            || Files.isRegularFile(Path.of(point))
            || !host.list(point).isEmpty())) {
      throw conflict(
          "a mount would hide what is at "
              + point
              + "; move that away, or choose another directory");
    }
  }

  /**
   * @param format the file system to make on a blank volume; empty for none
   * @return the type of the file system
   */
  String mount(HostDisks.Disk disk, Attachment attachment, String point, String format) {
    if (mountOf(disk, point).isEmpty()) {
      // An interrupted run may have left one.
      overlay.remove();
      requireUnused(disk.path());
      // A person may have used the device since a mkfs was interrupted, so none is ever resumed.
      fileSystems.forget(key);
      Login login = attachment.granted();
      if (format.isEmpty()
          && fileSystems.probe(disk).isEmpty()
          && !login.readOnly()
          && TargetQueries.isBlank(login, attachment.secret())) {
        throw HostFailure.permanent(
            "volume '" + name + "' is blank; add --format ext4 or --format xfs");
      }
      host.run("mkdir", "-p", "--", point);
      protect(point, true);
      try {
        if (isSnapshot()) {
          mountSnapshot(disk, attachment, point);
        } else {
          List<String> flags = login.readOnly() ? List.of() : List.of("discard");
          fileSystems.mount(
              disk, login, attachment.secret(), new FileSystems.Wish(format, flags, false), point);
        }
      } catch (HostFailure failure) {
        protect(point, false);
        // The volume was blank when this command began to format it.
        fileSystems.undoInterruptedFormat(disk);
        throw failure;
      }
    }
    return mountOf(disk, point)
        .orElseThrow(
            () -> HostFailure.temporary(point + " was unmounted at once; see 'journalctl -e'"))
        .type();
  }

  private void mountSnapshot(HostDisks.Disk disk, Attachment attachment, String point) {
    FileSystems.Wish wish = new FileSystems.Wish("", List.of("_netdev"), true);
    Consumer<HostDisks.Disk> mount =
        device -> fileSystems.mount(device, attachment.granted(), attachment.secret(), wish, point);
    try {
      mount.accept(disk);
      return;
    } catch (HostFailure refused) {
      // The kernel refuses a read-only disk whose journal has changes.
      if (!refused.isTemporary()) {
        throw refused;
      }
    }
    String advice =
        "install dmsetup, or attach a clone from 'sandrift volume create NAME --from " + name + "'";
    try {
      mount.accept(overlay.create(disk, advice));
    } catch (HostFailure failure) {
      overlay.remove();
      throw failure;
    }
  }

  /** Keeps programs from writing into the bare directory, where its file system can do that. */
  void protect(String point, boolean isProtected) {
    if (!point.isEmpty() && mounts.at(point).isEmpty()) {
      host.run(Duration.ofSeconds(30), List.of("env", "chattr", isProtected ? "+i" : "-i", point));
    }
  }

  void grow(HostDisks.Disk disk, String point) {
    mountOf(disk, point).ifPresent(mount -> fileSystems.grow(disk, mount));
  }

  /**
   * @param isForced whether writes that wait for a server may be dropped
   * @param isEnded whether the cluster knows no such attachment
   */
  void unmount(String point, boolean isForced, boolean isEnded) {
    Optional<HostDisks.Disk> disk = disks.find(key);
    // Looked up first: the device goes with its sessions.
    boolean isMounted =
        !point.isEmpty() && mounts.at(point).filter(mount -> isOursOrDead(mount, disk)).isPresent();
    if (disk.isPresent() && !disk.get().isUp()) {
      if (!isForced && !isShutOut(disk.get(), isEnded)) {
        throw HostFailure.temporary(
            "no server serves volume '"
                + name
                + "' to this host, so writes may still wait; repeat when one does, or drop them with --force");
      }
      disks.cutOff(disk.get());
    }
    if (isMounted) {
      disks.find(key).ifPresent(connected -> mounts.flush(point, connected));
      Host.Result result = host.run(Duration.ofMinutes(1), List.of("umount", "--", point));
      if (result.exitCode() != 0 && mounts.at(point).isPresent()) {
        throw conflict(
            result.errors().strip() + " Stop what 'fuser -vm " + point + "' lists, and repeat");
      }
    }
  }

  void logOut() {
    overlay.device().ifPresent(device -> requireUnused("/dev/" + device));
    overlay.remove();
    disks
        .find(key)
        .filter(disk -> !disk.device().isEmpty())
        .ifPresent(disk -> requireUnused(disk.path()));
    disks.disconnect(key);
  }

  /** Whether the mount shows this disk, or one that was cut off by an earlier run. */
  private boolean isOursOrDead(Mounts.Mount mount, Optional<HostDisks.Disk> disk) {
    if (overlay.isShownBy(mount)) {
      return true;
    }
    if (disk.isPresent()) {
      return mounts.shows(mount, disk.get());
    }
    String device = "/sys/dev/block/" + mount.number();
    boolean isMapWithoutPaths =
        host.read(device + "/dm/name").isPresent() && host.list(device + "/slaves").isEmpty();
    return FileSystems.TYPES.contains(mount.type())
        && (host.list(device).isEmpty() || isMapWithoutPaths);
  }

  private void requireUnused(String device) {
    Optional<String> user = DeviceUsers.find(host, device);
    if (user.isPresent()) {
      throw conflict("volume '" + name + "' is used by " + user.get() + "; end that, and repeat");
    }
  }

  private Optional<Mounts.Mount> mountOf(HostDisks.Disk disk, String point) {
    return point.isEmpty()
        ? Optional.empty()
        : mounts.at(point).filter(mount -> mounts.shows(mount, disk) || overlay.isShownBy(mount));
  }

  private static CommandFailure conflict(String message) {
    return new CommandFailure(ExitCode.CONFLICT, message);
  }
}
