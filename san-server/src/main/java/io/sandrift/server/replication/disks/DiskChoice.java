package io.sandrift.server.replication.disks;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Distributes new replicas over a server's disks, in proportion to their free space. It does no
 * I/O.
 */
public final class DiskChoice {
  private DiskChoice() {}

  /**
   * Gives each disk its share of the partitions, rounded down or up. Neighbouring partitions go to
   * different disks where the shares allow it, so that sequential I/O uses all of them.
   *
   * @param freeBytes by disk; at least one
   * @param random decides the rounding, so that over many lineages the mean is exact
   * @return disks by partition
   */
  public static Map<Integer, Integer> choose(
      List<Integer> partitions, Map<Integer, Long> freeBytes, RandomGenerator random) {
    double total = freeBytes.values().stream().mapToDouble(free -> Math.max(1, free)).sum();
    record Turn(double at, int disk) {}
    List<Turn> turns = new ArrayList<>();
    double end = random.nextDouble();
    int disksLeft = freeBytes.size();
    for (Map.Entry<Integer, Long> disk : new TreeMap<>(freeBytes).entrySet()) {
      end += partitions.size() * (Math.max(1, disk.getValue()) / total);
      int upTo = --disksLeft == 0 ? partitions.size() : Math.min(partitions.size(), (int) end);
      int share = upTo - turns.size();
      double phase = random.nextDouble();
      for (int i = 0; i < share; i++) {
        turns.add(new Turn((i + phase) / share, disk.getKey()));
      }
    }
    turns.sort(Comparator.comparingDouble(Turn::at));
    Map<Integer, Integer> chosen = new HashMap<>();
    for (int i = 0; i < partitions.size(); i++) {
      chosen.put(partitions.get(i), turns.get(i).disk());
    }
    return chosen;
  }
}
