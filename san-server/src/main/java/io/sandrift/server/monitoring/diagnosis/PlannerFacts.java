package io.sandrift.server.monitoring.diagnosis;

import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.NeighbourLimit;
import java.util.List;
import java.util.Optional;

/**
 * What the data planner knows that may explain a slow volume: slow disks or links, and a temporary
 * IOPS limit.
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
