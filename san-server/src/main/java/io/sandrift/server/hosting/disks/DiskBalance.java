package io.sandrift.server.hosting.disks;

import io.sandrift.server.replication.disks.DiskChoice;
import io.sandrift.server.store.StoreUsage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Decides which partitions leave a disk, and where they go. Pure. */
final class DiskBalance {
  /** Below this share, a disk keeps what it has. */
  private static final double FILLING = 0.75;

  private static final double LEAST_GAP = 0.04;

  /** Partitions move together up to this size, since each move ends with a short pause. */
  private static final long BATCH_BYTES = 1L << 30;

  /** The share of a disk that moves leave to the hosts' writes. */
  private static final int RESERVE_DIVISOR = 50;

  /** A transfer between two disks, of as many bytes as leave both equally full. */
  record Shedding(int from, int to, long bytes) {}

  private DiskBalance() {}

  /** The fullest disk gives to the emptiest, if it is filling and they differ enough. */
  static Optional<Shedding> shedding(Map<Integer, StoreUsage> disks) {
    List<Map.Entry<Integer, StoreUsage>> byShare =
        disks.entrySet().stream()
            .filter(disk -> disk.getValue().capacity() > 0)
            .sorted(Comparator.comparingDouble(disk -> share(disk.getValue())))
            .toList();
    if (byShare.size() < 2) {
      return Optional.empty();
    }
    Map.Entry<Integer, StoreUsage> to = byShare.get(0);
    Map.Entry<Integer, StoreUsage> from = byShare.get(byShare.size() - 1);
    double gap = share(from.getValue()) - share(to.getValue());
    long bytes = (long) (gap / (1.0 / from.getValue().capacity() + 1.0 / to.getValue().capacity()));
    return share(from.getValue()) > FILLING && gap > LEAST_GAP
        ? Optional.of(new Shedding(from.getKey(), to.getKey(), bytes))
        : Optional.empty();
  }

  /** The partitions with data that fit into a shedding. */
  static List<Integer> toShed(Map<Integer, Long> sizes, long bytes) {
    List<Integer> chosen = new ArrayList<>();
    long sum = 0;
    for (Map.Entry<Integer, Long> partition : sizes.entrySet()) {
      if (partition.getValue() > 0 && sum + partition.getValue() <= bytes && sum < BATCH_BYTES) {
        chosen.add(partition.getKey());
        sum += partition.getValue();
      }
    }
    return chosen;
  }

  /** Returns disks for the next partitions of a drain; none for those that fit nowhere. */
  static Map<Integer, Integer> toDrain(
      Map<Integer, Long> sizes, Map<Integer, StoreUsage> disks, RandomGenerator random) {
    Map<Integer, Long> room = new HashMap<>();
    disks.forEach(
        (disk, usage) -> room.put(disk, usage.free() - usage.capacity() / RESERVE_DIVISOR));
    Map<Integer, Integer> chosen = new TreeMap<>();
    if (room.isEmpty()) {
      return chosen;
    }
    long sum = 0;
    for (Map.Entry<Integer, Integer> wish :
        DiskChoice.choose(List.copyOf(sizes.keySet()), room, random).entrySet()) {
      long size = sizes.getOrDefault(wish.getKey(), 0L);
      int disk =
          room.getOrDefault(wish.getValue(), 0L) >= size
              ? wish.getValue()
              : Collections.max(room.entrySet(), Map.Entry.comparingByValue()).getKey();
      if (sum < BATCH_BYTES && (size == 0 || room.getOrDefault(disk, 0L) >= size)) {
        chosen.put(wish.getKey(), disk);
        room.merge(disk, -size, Long::sum);
        sum += size;
      }
    }
    return chosen;
  }

  private static double share(StoreUsage usage) {
    return (double) usage.allocated() / usage.capacity();
  }
}
