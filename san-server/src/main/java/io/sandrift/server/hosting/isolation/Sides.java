package io.sandrift.server.hosting.isolation;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionEntry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/**
 * The verdict on a split: the servers in numbered <i>sides</i>, whose members hear each other. Side
 * 0 goes on. A later side keeps only the volumes that no earlier one can serve. Pure.
 *
 * @param behind the side of each server that isn't on side 0
 * @param running those of them that have shown that they are cut off, and not dead
 */
record Sides(Map<ServerId, Integer> behind, Set<ServerId> running) {
  static final Sides ONE = new Sides(Map.of(), Set.of());

  Sides {
    behind = Map.copyOf(behind);
    running = Set.copyOf(running);
  }

  int of(ServerId server) {
    return behind.getOrDefault(server, 0);
  }

  Sides with(ServerId server, int side) {
    Map<ServerId, Integer> all = new HashMap<>(behind);
    Set<ServerId> others = new HashSet<>(running);
    all.put(server, side);
    all.remove(server, 0);
    others.remove(server);
    return new Sides(all, others);
  }

  Sides withRunning(ServerId server) {
    Set<ServerId> all = new HashSet<>(running);
    all.add(server);
    all.retainAll(behind.keySet());
    return new Sides(behind, all);
  }

  /** The first side whose registered servers have a copy in sync of each partition. */
  OptionalInt serving(List<PartitionEntry> volume, Set<ServerId> registered) {
    return IntStream.concat(IntStream.of(0), behind.values().stream().mapToInt(side -> side))
        .distinct()
        .sorted()
        .filter(side -> isWhole(volume, each -> registered.contains(each) && of(each) == side))
        .findFirst();
  }

  /** Of two servers that can't reach each other, the one with the lower rank keeps its copy. */
  ToIntFunction<ServerId> ranks(List<PartitionEntry> volume, Set<ServerId> registered) {
    int serving = serving(volume, registered).orElse(0);
    return server ->
        !registered.contains(server) ? Integer.MAX_VALUE : of(server) == serving ? -1 : of(server);
  }

  static boolean isWhole(List<PartitionEntry> volume, Predicate<ServerId> servers) {
    return volume.stream().allMatch(entry -> entry.inSync().stream().anyMatch(servers));
  }
}
