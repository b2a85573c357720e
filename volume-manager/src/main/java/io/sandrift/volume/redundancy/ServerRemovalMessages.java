package io.sandrift.volume.redundancy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Builds the messages that explain why a server's replicas can't be rebuilt elsewhere when it is
 * removed, and what to do about that.
 */
public final class ServerRemovalMessages {

  private final ServerId server;
  private final List<Redundancy> volumes;

  /**
   * @param all volumes of the cluster
   */
  public ServerRemovalMessages(ServerId server, List<Redundancy> all) {
    this.server = server;
    this.volumes = all.stream().filter(each -> each.isAt(server)).toList();
  }

  /** Whether the server has no copy of any of the volumes. */
  public boolean concernsNoVolume() {
    return volumes.isEmpty();
  }

  /** The volumes in which one of the server's partitions can't be read anywhere. */
  public List<VolumeName> unreachableVolumes() {
    return Redundancy.names(volumes, each -> !unreachable(each).isEmpty());
  }

  /** Explains those volumes; empty if there is no such volume. */
  public Optional<String> unreachableData(Predicate<ServerId> isRunning) {
    List<VolumeName> names = unreachableVolumes();
    if (names.isEmpty()) {
      return Optional.empty();
    }
    Set<ServerId> awaited = new TreeSet<>();
    for (Redundancy volume : volumes) {
      unreachable(volume).forEach(each -> awaited.addAll(each.absentMembers()));
    }
    String otherwise =
        (awaited.isEmpty() ? "" : "bring " + Words.listed(awaited) + " back, or ")
            + "accept the loss with 'sandrift volume recover' or 'sandrift volume delete'";
    return Optional.of(
        "no working server has all the data of %s; %s"
            .formatted(
                Words.listed(names),
                RedundancyMessages.forSilentServers(awaited, isRunning).orElse(otherwise)));
  }

  /**
   * Explains a lack of servers; empty if the servers that answer are enough for all of this
   * server's volumes.
   */
  public Optional<String> tooFewServers() {
    List<VolumeName> names = Redundancy.names(volumes, each -> !each.hasEnoughServers());
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "too few servers are left for the copies of "
                + Words.listed(names)
                + "; add a server, or ask for fewer by 'sandrift volume replicas'");
  }

  /**
   * Explains a lack of destinations. Empty unless no copy is being made, and some copies could only
   * go to servers that are drained or full.
   */
  public Optional<String> noDestination(Set<ServerId> drained, Set<ServerId> nearlyFull) {
    Set<ServerId> full = new TreeSet<>(nearlyFull);
    volumes.forEach(volume -> full.addAll(volume.serversWithoutSpace()));
    if ((drained.isEmpty() && full.isEmpty())
        || volumes.stream().anyMatch(each -> each.state() == Redundancy.State.REBUILDING)) {
      return Optional.empty();
    }
    Set<ServerId> unfit = new TreeSet<>();
    for (Redundancy volume : volumes) {
      for (PartitionHealth partition : ofServer(volume.lacking())) {
        Set<ServerId> others = new TreeSet<>(partition.reports().keySet());
        partition.entry().replicas().forEach(others::remove);
        if (others.stream().allMatch(each -> drained.contains(each) || full.contains(each))) {
          unfit.addAll(others);
        }
      }
    }
    List<String> remedies = new ArrayList<>();
    for (ServerId each : unfit) {
      remedies.add(drained.contains(each) ? "undrain " + each : "free space at " + each);
    }
    return remedies.isEmpty()
        ? Optional.empty()
        : Optional.of("none is being made: " + Words.listed(remedies) + ", or add a server");
  }

  private List<PartitionHealth> unreachable(Redundancy volume) {
    return volume.state() == Redundancy.State.UNREACHABLE
        ? ofServer(volume.unreachable())
        : List.of();
  }

  private List<PartitionHealth> ofServer(List<PartitionHealth> partitions) {
    return partitions.stream().filter(each -> each.entry().replicas().contains(server)).toList();
  }
}
