package io.sandrift.deploy.disks;

import io.sandrift.deploy.devices.Device;
import io.sandrift.deploy.devices.DiskLabelReader.Inspection;
import io.sandrift.server.disks.DiskLabel;
import io.sandrift.server.disks.DiskList;
import io.sandrift.volume.api.disks.DiskNeedsView;
import io.sandrift.volume.api.disks.DiskNeedsView.Dependents;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.disk.DiskCalls;
import io.sandrift.volume.cli.disk.ServerDisks;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Refuses to erase a device whose data the cluster may still need. It identifies the device by its
 * disk label, or by its serial number if no label can be read. Changes nothing.
 *
 * @param self this machine's server
 * @param listed the disks of all servers
 * @param needs asks the cluster about a server
 */
record WipeCheck(String self, List<DiskView> listed, Function<String, DiskNeedsView> needs) {

  /** The states in which a disk is known to be in its server's machine, or no longer needed. */
  private static final Set<DiskView.State> PRESENT =
      Set.of(
          DiskView.State.OK,
          DiskView.State.DRAINING,
          DiskView.State.DRAINED,
          DiskView.State.REMOVING);

  /** For {@code init} and {@code join}, which can't ask. Returns what the device holds. */
  static String withoutCluster(Device device, List<Inspection> inspections) {
    Optional<String> server =
        inspections.stream()
            .flatMap(
                each -> each.label().map(label -> label.server().value()).or(each::dataOf).stream())
            .findFirst();
    if (server.isPresent()) {
      throw refusal(
          device,
          "it is a disk of server %s. Only 'sandrift disk add --wipe' erases it, since that asks the cluster"
              .formatted(server.get()));
    }
    requireUnmounted(device, inspections);
    return device.contents();
  }

  /** Asks the server of this machine. */
  static WipeCheck of(ServerDisks server) {
    List<DiskView> listed = DiskCalls.list(server.client()).value().disks();
    return new WipeCheck(server.server(), listed, name -> ask(server, name));
  }

  private static DiskNeedsView ask(ServerDisks server, String name) {
    return server
        .client()
        .get(DiskCalls.DISKS + "/needs?server=" + name, DiskNeedsView.class)
        .value();
  }

  /** Returns what the device holds. */
  String require(Device device, List<Inspection> inspections) {
    List<String> holds = new ArrayList<>();
    for (Inspection inspection : inspections) {
      inspection.label().ifPresent(label -> holds.add(requireUnneeded(device, label)));
      inspection.dataOf().ifPresent(server -> holds.add(requireGone(device, server)));
    }
    // Without signatures, someone has run wipefs.
    if ((holds.isEmpty() && !device.isSandrifts() && !device.signatures().isEmpty())
        || inspections.stream().anyMatch(its -> its.label().isEmpty() && !its.isClean())) {
      requireUnsuspected(device);
    }
    requireUnmounted(device, inspections);
    return holds.isEmpty() ? device.contents() : String.join(", and ", holds);
  }

  private static void requireUnmounted(Device device, List<Inspection> inspections) {
    if (device.mayBeShared() && !inspections.stream().allMatch(Inspection::isClean)) {
      throw doubt(
          device, "nothing shows that it was unmounted, so it may be in use by another machine");
    }
  }

  /** A data directory doesn't name its cluster, so the server's name decides. */
  private String requireGone(Device device, String server) {
    DiskNeedsView its = needs.apply(server);
    boolean isKnown =
        its.running() || listed.stream().anyMatch(disk -> disk.server().equals(server));
    for (Dependents disk : its.disks()) {
      if (disk.name().equals(DiskList.DATA_DIRECTORY)
          && (its.removed()
              ? !disk.lastCopies().isEmpty()
              : isKnown || !disk.volumes().isEmpty())) {
        throw doubt(device, "it has a data directory, and seems to be " + described(server, disk));
      }
    }
    return "a data directory of server %s, which this cluster doesn't need".formatted(server);
  }

  private String requireUnneeded(Device device, DiskLabel label) {
    String server = label.server().value();
    DiskNeedsView its = needs.apply(server);
    Optional<Dependents> disk =
        its.disks().stream().filter(each -> each.id().equals(label.id())).findAny();
    if (disk.isPresent() && (!its.removed() || !disk.get().lastCopies().isEmpty())) {
      throw refusal(
          device,
          "it is " + described(server, disk.get()) + ". " + advice(server, its, disk.get()));
    }
    if (!label.cluster().equals(its.cluster())) {
      return "a disk of server %s of another cluster, which can't be asked whether it needs it"
          .formatted(server);
    }
    // A recovered catalog may lack the disks of a server that hasn't come back yet.
    if (!its.running() && !its.removed()) {
      throw refusal(
          device,
          "it is a disk of server %s, which must run to tell whether it needs it; start it, or run 'sandrift server remove %s'"
              .formatted(server, server));
    }
    return "a former disk of server " + server;
  }

  private void requireUnsuspected(Device device) {
    List<String> suspects = new ArrayList<>();
    for (DiskView disk : listed) {
      if (mayBe(device, disk)) {
        needs.apply(disk.server()).disks().stream()
            .filter(each -> each.name().equals(disk.name()))
            .forEach(each -> suspects.add(described(disk.server(), each)));
      }
    }
    if (!suspects.isEmpty()) {
      throw doubt(
          device, "its label can't be read, and it may be " + String.join("; or ", suspects));
    }
  }

  /** Virtual disks often have no serial number, or the same one on each machine. */
  private boolean mayBe(Device device, DiskView disk) {
    // A state that only a later release knows may also mean that the disk is away.
    boolean isAway = PRESENT.stream().noneMatch(disk.state()::is);
    List<String> serials = disk.drives().stream().map(drive -> drive.serial()).toList();
    if (!isAway && (!device.mayBeShared() || disk.server().equals(self))) {
      return false;
    }
    if (!device.isSandrifts()) {
      return !device.serial().isEmpty() && serials.contains(device.serial());
    }
    return !disk.name().equals(DiskList.DATA_DIRECTORY)
        && (serials.isEmpty()
            || serials.stream()
                .anyMatch(its -> its.contains(device.serial()) || device.serial().contains(its)));
  }

  private static String described(String server, Dependents disk) {
    return "the disk %s:%s".formatted(server, disk.name())
        + (disk.volumes().isEmpty() ? "" : ", with copies of " + Words.listed(disk.volumes()))
        + (disk.lastCopies().isEmpty()
            ? ""
            : ", and the last copy of " + Words.listed(disk.lastCopies()));
  }

  private static String advice(String server, DiskNeedsView its, Dependents disk) {
    String otherwise =
        its.running()
            ? "run 'sandrift disk remove %s:%s'".formatted(server, disk.name())
            : "run 'sandrift server remove %s'".formatted(server);
    return "It belongs in the machine of server %s, where 'sandrift disk mount' brings it back; to abandon it, first %s"
        .formatted(server, its.removed() ? "recover or delete those volumes" : otherwise);
  }

  private static CommandFailure doubt(Device device, String why) {
    return refusal(
        device,
        "%s. If you are sure that it isn't, run 'wipefs --all %s' first"
            .formatted(why, device.path()));
  }

  private static CommandFailure refusal(Device device, String why) {
    return new CommandFailure(
        ExitCode.CONFLICT, ControlCharacters.escapeLine(device + " is refused: " + why));
  }
}
