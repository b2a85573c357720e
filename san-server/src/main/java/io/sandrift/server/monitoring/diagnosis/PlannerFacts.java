package io.sandrift.server.monitoring.diagnosis;

import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.NeighbourLimit;
import java.util.List;
import java.util.Optional;

/**
 * What the planner knows that bears on one volume.
 *
 * @param slow the slow parts of the servers that have its copies
 * @param limit its temporary one
 */
public record PlannerFacts(List<SlowPart> slow, Optional<NeighbourLimit> limit) {
  Optional<SlowPart> slowDiskOf(String server) {
    return slow.stream()
        .filter(each -> each.part().namesADisk() && each.part().server().value().equals(server))
        .findFirst();
  }
}
