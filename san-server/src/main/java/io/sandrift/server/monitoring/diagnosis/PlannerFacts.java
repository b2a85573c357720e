package io.sandrift.server.monitoring.diagnosis;

import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.NeighbourLimit;
import java.util.List;
import java.util.Optional;

/**
 * The input that the diagnosis of a slow volume takes from the data planner, which balances
 * replicas across disks and servers. It consists of the disks and links that the planner has found
 * slow, and any temporary IOPS limit that it has put on the volume.
 *
 * @param slow the slow disks and links of the servers that have the volume's copies
 * @param limit the temporary limit that the planner has put on the volume, if any
 */
public record PlannerFacts(List<SlowPart> slow, Optional<NeighbourLimit> limit) {
  Optional<SlowPart> slowDiskOf(String server) {
    return slow.stream()
        .filter(each -> each.part().namesADisk() && each.part().server().value().equals(server))
        .findFirst();
  }
}
