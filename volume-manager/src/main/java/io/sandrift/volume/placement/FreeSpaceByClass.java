package io.sandrift.volume.placement;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.catalog.LineageSpec;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The free bytes of some servers in each class of disk, from which the class for a new volume is
 * chosen. Does no I/O.
 */
public record FreeSpaceByClass(Map<ServerId, Map<String, Long>> byServer) {
  public static final FreeSpaceByClass UNKNOWN = new FreeSpaceByClass(Map.of());

  /** The fastest first. */
  public List<String> classes() {
    return byServer.values().stream()
        .flatMap(its -> its.keySet().stream())
        .distinct()
        .sorted(DiskClass.FASTEST_FIRST)
        .toList();
  }

  /** The servers that have free space in a class, with their free bytes there. */
  public Map<ServerId, Long> freeIn(String diskClass) {
    Map<ServerId, Long> free = new HashMap<>();
    byServer.forEach((server, its) -> free.put(server, its.getOrDefault(diskClass, 0L)));
    free.values().removeIf(bytes -> bytes <= 0);
    return free;
  }

  /**
   * The class for a new volume: its own, or the fastest that could hold all of it, or else the one
   * with most free space. Empty if there is nothing to choose, or too few servers have the class.
   *
   * @param areEnough whether these servers can hold the volume's copies
   */
  public Optional<String> choose(LineageSpec volume, Predicate<Set<ServerId>> areEnough) {
    List<String> all = classes();
    if (all.size() < 2) {
      return Optional.empty();
    }
    List<String> possible =
        all.stream()
            .filter(name -> volume.diskClass().isEmpty() || volume.diskClass().equals(name))
            .filter(name -> areEnough.test(freeIn(name).keySet()))
            .toList();
    long needed = volume.sizeBytes() * Math.min(volume.replicas(), byServer.size());
    return possible.stream()
        .filter(name -> usableBytes(name, volume.sizeBytes()) >= needed)
        .findFirst()
        .or(
            () ->
                possible.stream()
                    .max(Comparator.comparingLong(name -> usableBytes(name, Long.MAX_VALUE))));
  }

  private long usableBytes(String diskClass, long maxPerServer) {
    return freeIn(diskClass).values().stream()
        .mapToLong(free -> Math.min(free, maxPerServer))
        .sum();
  }
}
