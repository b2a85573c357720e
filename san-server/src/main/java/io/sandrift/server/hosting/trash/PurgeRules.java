package io.sandrift.server.hosting.trash;

import io.sandrift.server.store.space.StoreUsage;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.space.Fullness;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Chooses which deleted volumes to purge from the trash: expired ones, those beyond the maximum
 * count, and the oldest when a disk needs space. Does no I/O.
 */
final class PurgeRules {
  /**
   * The maximum number of volumes in the trash. Each costs the servers as much as a closed volume.
   */
  static final int MAX_VOLUMES = 1000;

  private PurgeRules() {}

  /** Those of the deleted volumes that are in the trash, the longest deleted first. */
  static List<Volume> oldestFirst(Collection<Volume> deleted) {
    return deleted.stream()
        .filter(Volume::isInTrash)
        .sorted(
            Comparator.comparing((Volume volume) -> volume.deletion().order())
                .thenComparing(Volume::id))
        .toList();
  }

  /**
   * The volumes whose retention has expired, and those beyond {@link #MAX_VOLUMES}.
   *
   * @param platformOf names the platform that a volume belongs to
   */
  static List<Volume> expired(
      List<Volume> oldestFirst, Instant now, Function<Volume, String> platformOf) {
    Map<Boolean, List<Volume>> byKept =
        oldestFirst.stream()
            .collect(
                Collectors.partitioningBy(
                    volume ->
                        now.isBefore(Objects.requireNonNull(volume.deletion().trashedUntil()))));
    List<Volume> kept = byKept.getOrDefault(true, List.of());
    return Stream.concat(
            byKept.getOrDefault(false, List.of()).stream(), surplus(kept, platformOf).stream())
        .toList();
  }

  /**
   * The platform with the most volumes loses its oldest, so a busy one can't push out the others.
   */
  private static List<Volume> surplus(
      List<Volume> oldestFirst, Function<Volume, String> platformOf) {
    if (oldestFirst.size() <= MAX_VOLUMES) {
      return List.of();
    }
    Collection<Deque<Volume>> platforms =
        oldestFirst.stream()
            .collect(
                Collectors.groupingBy(
                    platformOf,
                    TreeMap::new,
                    Collectors.<Volume, Deque<Volume>>toCollection(ArrayDeque::new)))
            .values();
    return Stream.generate(
            () -> Collections.max(platforms, Comparator.comparingInt(Deque::size)).remove())
        .limit(oldestFirst.size() - MAX_VOLUMES)
        .toList();
  }

  /** How much a disk must free; zero or less if it has enough free space. */
  static long excessBytes(StoreUsage usage) {
    return -new Fullness(usage.capacity(), usage.allocated()).bytesBeforePurge();
  }

  /**
   * The oldest volumes that free enough together.
   *
   * @param frees the bytes that a volume is sure to free
   * @param most the maximum number to choose, since volumes that share data free an unknown amount
   */
  static List<Volume> freeing(
      List<Volume> oldestFirst, long bytes, ToLongFunction<Volume> frees, int most) {
    List<Volume> chosen = new ArrayList<>();
    long missing = bytes;
    for (Volume volume : oldestFirst) {
      if (missing > 0 && chosen.size() < most) {
        chosen.add(volume);
        missing -= frees.applyAsLong(volume);
      }
    }
    return chosen;
  }

  /** Whether nothing of a lineage with these volumes is in use. Its space then counts as free. */
  static boolean isWhollyInTrash(List<Volume> members) {
    return members.stream().allMatch(Volume::isUnusable);
  }

  /** A snapshot that is being taken counts too. */
  static boolean hasSnapshots(Lineage lineage, Volume volume) {
    return lineage.points().stream()
        .anyMatch(
            point ->
                point.volume().equals(volume.id())
                    && point.state() != SnapshotPoint.State.NAMELESS);
  }
}
