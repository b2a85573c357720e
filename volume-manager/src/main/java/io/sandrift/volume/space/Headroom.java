package io.sandrift.volume.space;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.space.Fullness.Level;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * Estimates the usable free capacity of the cluster: how much hosts can still write to volumes with
 * a given replica count before a server is 90 % full. No I/O.
 *
 * @param bytes with the replicas in different zones, if there are enough zones
 * @param anyZoneBytes with the replicas on different servers
 * @param safeBytes how much can be written until the largest server's replicas could no longer be
 *     rebuilt after its loss; negative beyond that, and empty unless there are more servers than
 *     replicas
 */
public record Headroom(int copies, long bytes, long anyZoneBytes, OptionalLong safeBytes) {

  /**
   * @param data what hosts have written, by the number of copies that it has
   */
  public static Headroom of(
      int copies, ClusterSpace space, Function<ServerId, String> zones, Map<Integer, Long> data) {
    Map<Object, Long> byZone = new HashMap<>();
    Map<ServerId, Long> byServer = new HashMap<>();
    space
        .servers()
        .forEach(
            (id, server) -> {
              long available = SpaceAdmission.REBUILD.availableBytes(server.fullness());
              byServer.put(id, available);
              byZone.merge(zones.apply(id).isEmpty() ? id : zones.apply(id), available, Long::sum);
            });
    long anyZone = maxBytes(copies, byServer.values(), Map.of());
    List<Long> withoutLargest =
        space.servers().values().stream()
            .map(server -> server.fullness().capacityBytes())
            .sorted(Comparator.reverseOrder())
            .skip(1)
            .map(capacity -> capacity - Level.NEARLY_FULL.headroom(capacity))
            .toList();
    return new Headroom(
        copies,
        byZone.size() < copies ? anyZone : maxBytes(copies, byZone.values(), Map.of()),
        anyZone,
        copies > 1 && withoutLargest.size() >= copies
            ? OptionalLong.of(maxBytes(copies, withoutLargest, data))
            : OptionalLong.empty());
  }

  /** With no more safe space than this. */
  public Headroom withSafeAtMost(long maxBytes) {
    return safeBytes.isPresent() && safeBytes.getAsLong() > maxBytes
        ? new Headroom(copies, bytes, anyZoneBytes, OptionalLong.of(maxBytes))
        : this;
  }

  /**
   * Returns the maximum of new data that fit into some places (servers or zones) beside the
   * existing data. No place takes two copies of a block, so for each k, the copies that the k
   * largest places can't take must fit into the rest.
   */
  private static long maxBytes(int copies, Collection<Long> sizes, Map<Integer, Long> data) {
    List<Long> places = sizes.stream().sorted(Comparator.reverseOrder()).toList();
    int placed = Math.min(copies, places.size());
    long maxBytes = places.isEmpty() ? 0 : Long.MAX_VALUE;
    long rest = places.stream().mapToLong(Long::longValue).sum();
    for (int k = 0; k < places.size(); rest -= places.get(k++)) {
      long free = rest;
      for (Map.Entry<Integer, Long> old : data.entrySet()) {
        free -= old.getValue() * Math.max(0, Math.min(old.getKey(), places.size()) - k);
      }
      if (k < placed || free < 0) {
        maxBytes = Math.min(maxBytes, free / Math.max(1, placed - k));
      }
    }
    return maxBytes;
  }
}
