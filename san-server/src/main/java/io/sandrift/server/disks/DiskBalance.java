package io.sandrift.server.disks;

import io.sandrift.server.replication.disks.DiskChoice;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.Fullness.Level;
import io.sandrift.volume.space.SpaceAdmission;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Chooses which partitions move off a filling or draining disk, and to which other disks of the
 * same server. Pure.
 */
final class DiskBalance {
  private static final double MIN_GAP = 0.04;

  /** Partitions move together up to this size, since each move ends with a short pause. */
  private static final long BATCH_BYTES = 1L << 30;

  /** The class and fill level of a disk that accepts new replicas. */
  record CandidateDisk(String diskClass, Fullness fullness) {}

  /**
   * A transfer to another disk.
   *
   * @param terms say which volumes may go there
   * @param bytes as many as should go
   * @param mostBytes the limit for a single partition, if none is as small as that
   */
  record TransferOption(int to, SpaceAdmission terms, long bytes, long mostBytes) {}

  private DiskBalance() {}

  /**
   * The transfers that would relieve a filling disk, the cheapest first. They stay within its class
   * and spare the trash, unless writes are about to be refused.
   */
  static List<TransferOption> transferOptions(
      int from, Map<Integer, CandidateDisk> disks, boolean isUrgent) {
    CandidateDisk source = disks.get(from);
    if (source == null || !source.fullness.isAbove(Level.FILLING)) {
      return List.of();
    }
    Function<TransferOption, String> classOf =
        its -> Objects.requireNonNull(disks.get(its.to)).diskClass;
    Predicate<TransferOption> leavesClass = its -> !classOf.apply(its).equals(source.diskClass);
    List<TransferOption> all = new ArrayList<>();
    disks.forEach(
        (to, target) -> {
          if (source.fullness.share() - target.fullness.share() > MIN_GAP) {
            all.add(transferOption(source, to, target, SpaceAdmission.RELIEF));
            all.add(transferOption(source, to, target, SpaceAdmission.NEED));
          }
        });
    return all.stream()
        .filter(its -> its.mostBytes > 0)
        .filter(its -> isUrgent || (its.terms == SpaceAdmission.RELIEF && !leavesClass.test(its)))
        .sorted(
            Comparator.<TransferOption, Boolean>comparing(leavesClass::test)
                .thenComparing(TransferOption::terms)
                .thenComparing(classOf, DiskClass.FASTEST_FIRST)
                .thenComparingLong(its -> -its.mostBytes))
        .toList();
  }

  /**
   * The target stays emptier than the source was, so that nothing moves straight back. A move that
   * changes the disk class or needs the trash's space takes only enough to bring the source below
   * "nearly full".
   */
  private static TransferOption transferOption(
      CandidateDisk from, int to, CandidateDisk site, SpaceAdmission terms) {
    Fullness source = from.fullness;
    Fullness target = site.fullness;
    double gap = source.share() - target.share();
    long most =
        Math.min(
            terms.availableBytes(target), (long) ((gap - MIN_GAP / 2) * target.capacityBytes()));
    long even =
        Math.min(
            most, (long) (gap / (1.0 / source.capacityBytes() + 1.0 / target.capacityBytes())));
    boolean isFree = terms == SpaceAdmission.RELIEF && site.diskClass.equals(from.diskClass);
    return new TransferOption(
        to,
        terms,
        isFree ? even : Math.min(even, -source.bytesBelow(Level.NEARLY_FULL)),
        source.isAbove(Level.NEARLY_FULL) ? most : even);
  }

  /** The partitions with data that together fit into this many bytes. */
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

  /**
   * Returns disks for the next partitions of a drain; none for those that fit nowhere. They take
   * the space of the trash, and then leave the wanted class, only if nothing fits otherwise.
   */
  static Map<Integer, Integer> toDrain(
      Map<Integer, Long> sizes,
      Map<Integer, CandidateDisk> disks,
      String wanted,
      RandomGenerator random) {
    for (String diskClass : List.of(wanted, "")) {
      for (SpaceAdmission terms : List.of(SpaceAdmission.RELIEF, SpaceAdmission.NEED)) {
        Map<Integer, Long> freeSpace = new HashMap<>();
        disks.forEach(
            (disk, site) -> {
              if (SpaceAdmission.isInClass(diskClass, site.diskClass)) {
                freeSpace.put(disk, terms.availableBytes(site.fullness));
              }
            });
        Map<Integer, Integer> chosen = spread(sizes, freeSpace, random);
        if (!chosen.isEmpty()) {
          return chosen;
        }
      }
    }
    return Map.of();
  }

  private static Map<Integer, Integer> spread(
      Map<Integer, Long> sizes, Map<Integer, Long> freeSpace, RandomGenerator random) {
    Map<Integer, Integer> chosen = new TreeMap<>();
    if (freeSpace.isEmpty()) {
      return chosen;
    }
    long sum = 0;
    for (Map.Entry<Integer, Integer> wish :
        DiskChoice.choose(List.copyOf(sizes.keySet()), freeSpace, random).entrySet()) {
      long size = sizes.getOrDefault(wish.getKey(), 0L);
      int disk =
          freeSpace.getOrDefault(wish.getValue(), 0L) >= size
              ? wish.getValue()
              : Collections.max(freeSpace.entrySet(), Map.Entry.comparingByValue()).getKey();
      if (sum < BATCH_BYTES && (size == 0 || freeSpace.getOrDefault(disk, 0L) >= size)) {
        chosen.put(wish.getKey(), disk);
        freeSpace.merge(disk, -size, Long::sum);
        sum += size;
      }
    }
    return chosen;
  }
}
