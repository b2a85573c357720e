package io.sandrift.server.net.zone;

import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Explains which volumes would stop, and whether ZooKeeper would lose its quorum, if a zone failed
 * now. It does no I/O.
 */
public final class ZoneRisk {

  /**
   * @param partitions equal entries may be left out
   */
  public record Stored(VolumeName name, int minInSync, List<PartitionState> partitions) {}

  private ZoneRisk() {}

  /**
   * @param running all running servers
   * @param others those of them outside the zone
   */
  public static List<String> ofData(
      List<Stored> volumes, Set<ServerId> running, Set<ServerId> others) {
    List<String> reasons = new ArrayList<>();
    List<VolumeName> stopped =
        names(volumes, each -> copies(each, others) == 0 && copies(each, running) > 0);
    List<VolumeName> waiting =
        names(volumes, each -> copies(each, others) > 0 && copies(each, others) < each.minInSync());
    if (!stopped.isEmpty()) {
      reasons.add("no other zone has a whole copy of " + Words.listed(stopped));
    }
    if (!waiting.isEmpty()) {
      reasons.add("writes to " + Words.listed(waiting) + " would wait for --min-in-sync");
    }
    return reasons;
  }

  /**
   * @param zoneOf gives an empty name for a machine that fails alone
   */
  public static Optional<String> ofVotes(
      String zone, Function<Machine, String> zoneOf, EnsembleState ensemble) {
    Predicate<Machine> isInZone = each -> zoneOf.apply(each).equals(zone);
    List<Machine> voters = ensemble.roster().machines().stream().filter(ensemble::votes).toList();
    List<Machine> outside = voters.stream().filter(isInZone.negate()).toList();
    List<String> down =
        outside.stream().filter(each -> !ensemble.runs(each)).map(Machine::name).toList();
    if (2 * (outside.size() - down.size()) > voters.size()) {
      return Optional.empty();
    }
    if (2 * outside.size() > voters.size()) {
      return Optional.of("ZooKeeper would lack a majority; start it on " + Words.listed(down));
    }
    long zones =
        ensemble.roster().machines().stream()
            .filter(each -> !each.leaving())
            .map(each -> zoneOf.apply(each).isEmpty() ? each.address() : zoneOf.apply(each))
            .distinct()
            .count();
    return Optional.of(
        "it has %d of ZooKeeper's %s; %s"
            .formatted(
                voters.size() - outside.size(),
                Words.counted(voters.size(), "vote"),
                zones < 3
                    ? "put a witness in a zone of its own"
                    : "check in 'sandrift cluster members' that all machines run, and have joined"
                        + " with the right zone"));
  }

  /** The fewest copies in sync that any partition has at these servers. */
  private static long copies(Stored volume, Set<ServerId> servers) {
    return volume.partitions().stream()
        .mapToLong(entry -> entry.inSync().stream().filter(servers::contains).count())
        .min()
        .orElseThrow();
  }

  private static List<VolumeName> names(List<Stored> volumes, Predicate<Stored> which) {
    return volumes.stream().filter(which).map(Stored::name).sorted().toList();
  }
}
