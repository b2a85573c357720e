package io.sandrift.server.hosting.isolation;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The cluster's recorded decision on a network split. It divides the servers into numbered
 * <i>sides</i>, whose members can reach each other. Side 0 keeps serving. A side with a higher
 * number is <i>behind</i>, and keeps only the volumes that no lower side can serve. Immutable.
 *
 * @param behind the side of each server that isn't on side 0
 * @param running those of them that have shown that they are cut off rather than dead, each with
 *     the servers that it can't reach
 */
record SplitVerdict(Map<ServerId, Integer> behind, Map<ServerId, Set<ServerId>> running) {
  static final SplitVerdict ONE = new SplitVerdict(Map.of(), Map.of());

  SplitVerdict {
    behind = Map.copyOf(behind);
    running = Map.copyOf(running);
  }

  int of(ServerId server) {
    return behind.getOrDefault(server, 0);
  }

  SplitVerdict with(ServerId server, int side) {
    Map<ServerId, Integer> all = new HashMap<>(behind);
    Map<ServerId, Set<ServerId>> others = new HashMap<>(running);
    all.put(server, side);
    all.remove(server, 0);
    others.remove(server);
    return new SplitVerdict(all, others);
  }

  SplitVerdict withRunning(ServerId server, Set<ServerId> missed) {
    Map<ServerId, Set<ServerId>> all = new HashMap<>(running);
    all.put(server, Set.copyOf(missed));
    all.keySet().retainAll(behind.keySet());
    return new SplitVerdict(behind, all);
  }

  /** Orders servers by side, and then by id. */
  Comparator<ServerId> order() {
    return Comparator.comparingInt(this::of).thenComparing(Comparator.naturalOrder());
  }

  /** Whether the record says that the link between the two is down. */
  private boolean isCut(ServerId one, ServerId other) {
    return running.getOrDefault(one, Set.of()).contains(other)
        || running.getOrDefault(other, Set.of()).contains(one);
  }

  /** The other servers whose link to one of these is down. */
  Set<ServerId> cutFrom(Set<ServerId> servers, Set<ServerId> registered) {
    return registered.stream()
        .filter(
            one -> !servers.contains(one) && servers.stream().anyMatch(each -> isCut(one, each)))
        .collect(toSet());
  }

  /**
   * Finds who serves a volume: the first side that has a copy in sync of each partition, or else
   * servers of several sides that can reach each other. With a-c and b-d cut, the sides may be ab
   * and cd, and b and c still serve a volume of which only they together have all partitions. Empty
   * if nobody can.
   */
  Function<List<PartitionState>, Set<ServerId>> serving(Set<ServerId> registered) {
    Map<Integer, Set<ServerId>> sides =
        registered.stream().collect(groupingBy(this::of, TreeMap::new, toSet()));
    return volume ->
        sides.values().stream()
            .filter(side -> coversAllPartitions(volume, side::contains))
            .findFirst()
            .orElseGet(() -> acrossSides(volume, registered));
  }

  private Set<ServerId> acrossSides(List<PartitionState> volume, Set<ServerId> registered) {
    // The search can take twice as long for each server that is behind.
    return running.keySet().stream().filter(registered::contains).count() > PeerLinkStates.MAX_PINGS
        ? Set.of()
        : withoutCuts(
            volume,
            registered.stream()
                .filter(each -> of(each) == 0 || running.containsKey(each))
                .sorted(order().reversed())
                .toList());
  }

  /** Leaves out one end of each cut link: the earlier one in the list, if the volume allows. */
  private Set<ServerId> withoutCuts(List<PartitionState> volume, List<ServerId> servers) {
    if (!coversAllPartitions(volume, Set.copyOf(servers)::contains)) {
      return Set.of();
    }
    for (ServerId one : servers) {
      if (of(one) > 0 && servers.stream().anyMatch(each -> isCut(one, each))) {
        Set<ServerId> without =
            withoutCuts(volume, servers.stream().filter(each -> !each.equals(one)).toList());
        return without.isEmpty()
            ? withoutCuts(volume, servers.stream().filter(each -> !isCut(one, each)).toList())
            : without;
      }
    }
    return Set.copyOf(servers);
  }

  static boolean coversAllPartitions(List<PartitionState> volume, Predicate<ServerId> servers) {
    return volume.stream().allMatch(entry -> entry.inSync().stream().anyMatch(servers));
  }
}
