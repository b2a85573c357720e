package io.sandrift.server.disks;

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
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Decides which partitions leave a disk, and where they go. Pure. */
final class DiskBalance {
  /** Below this share, a disk keeps what it has. */
  private static final double FILLING = 0.75;

  /** Above this share, a disk sheds even a partition that leaves it emptier than the other. */
  private static final double NEARLY_FULL = 0.9;

  private static final double LEAST_GAP = 0.04;

  /** Partitions move together up to this size, since each move ends with a short pause. */
  private static final long BATCH_BYTES = 1L << 30;

  /** The share of a disk that moves leave to the hosts' writes. */
  private static final int RESERVE_DIVISOR = 50;

  /**
   * A transfer to another disk.
   *
   * @param bytes as many as leave both disks equally full
   * @param mostBytes the limit for a single partition, if none is as small as that
   */
  record Shedding(int to, long bytes, long mostBytes) {}

  private DiskBalance() {}

  /** A filling disk gives to the disk that can take most, among those that are clearly emptier. */
  static Optional<Shedding> shedding(int from, Map<Integer, StoreUsage> disks) {
    StoreUsage source = disks.get(from);
    if (source == null || source.capacity() == 0 || share(source) <= FILLING) {
      return Optional.empty();
    }
    return disks.entrySet().stream()
        .filter(to -> to.getValue().capacity() > 0)
        .filter(to -> share(source) - share(to.getValue()) > LEAST_GAP)
        .map(to -> shedding(source, to.getKey(), to.getValue()))
        .max(Comparator.comparingLong(Shedding::mostBytes));
  }

  /** The target stays emptier than the source was, so that nothing moves straight back. */
  private static Shedding shedding(StoreUsage source, int to, StoreUsage target) {
    double gap = share(source) - share(target);
    long most = (long) ((gap - LEAST_GAP / 2) * target.capacity());
    long even = Math.min(most, (long) (gap / (1.0 / source.capacity() + 1.0 / target.capacity())));
    return new Shedding(to, even, share(source) > NEARLY_FULL ? most : even);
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

  /** The smallest partition with data, if it is within the limit. */
  static List<Integer> smallest(Map<Integer, Long> sizes, long mostBytes) {
    return sizes.entrySet().stream()
        .filter(partition -> partition.getValue() > 0 && partition.getValue() <= mostBytes)
        .min(Map.Entry.comparingByValue())
        .map(partition -> List.of(partition.getKey()))
        .orElse(List.of());
  }

  /** As below, but uses other disks only if nothing fits on the preferred ones. */
  static Map<Integer, Integer> toDrain(
      Map<Integer, Long> sizes,
      Map<Integer, StoreUsage> disks,
      Predicate<Integer> isPreferred,
      RandomGenerator random) {
    Map<Integer, StoreUsage> preferred = new HashMap<>(disks);
    preferred.keySet().removeIf(isPreferred.negate());
    Map<Integer, Integer> chosen = toDrain(sizes, preferred, random);
    return chosen.isEmpty() ? toDrain(sizes, disks, random) : chosen;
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
