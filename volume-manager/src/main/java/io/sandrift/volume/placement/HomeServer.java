package io.sandrift.volume.placement;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.partition.PartitionState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The rules for a volume's home server, which is the preferred primary of more than three quarters
 * of its partitions. Only the partition map records it, and a failover or a drain doesn't change
 * it. Does no I/O.
 *
 * <p>See docs/decisions/0019-home-servers.md.
 */
public final class HomeServer {

  /** Free space doesn't show what other thin volumes will take, so it must suffice for several. */
  private static final int VOLUMES_TO_FIT = 8;

  /** A server that is fuller than this share becomes the home of no further volume. */
  public static final double MAX_FILL = 0.7;

  private HomeServer() {}

  /**
   * Whether a server has enough free space to be a volume's home server.
   *
   * @param freeBytes once the volume's data are there
   * @param unwrittenBytes by which the volume can still grow
   */
  public static boolean hasFreeSpace(long freeBytes, long unwrittenBytes) {
    return unwrittenBytes <= freeBytes / VOLUMES_TO_FIT;
  }

  /** Empty for a striped volume. */
  public static Optional<ServerId> of(List<PartitionState> partitions) {
    return of(primaryCounts(partitions), partitions.size());
  }

  public static Optional<ServerId> of(Map<ServerId, Integer> primaryCounts, int partitions) {
    return primaryCounts.entrySet().stream()
        .filter(led -> 4 * led.getValue() > 3 * partitions)
        .map(Map.Entry::getKey)
        .findAny();
  }

  /**
   * Whether a volume's sessions belong at its home server. An {@code auto} volume of one partition
   * is at one server only by chance, and may be meant for many hosts.
   */
  public static boolean attractsSessions(Locality locality, int partitions) {
    return locality == Locality.LOCAL || (locality == Locality.AUTO && partitions > 1);
  }

  /**
   * The copy that makes way for one at a new home server: that in the same zone, or else the
   * primary's, whose role moves along. Empty if the server has a copy.
   */
  public static Optional<ServerId> replacedBy(
      ServerId home, List<ServerId> replicas, Map<ServerId, String> zones) {
    String zone = zones.getOrDefault(home, "");
    return replicas.contains(home)
        ? Optional.empty()
        : replicas.stream()
            .min(Comparator.comparing(each -> zone.isEmpty() || !zone.equals(zones.get(each))));
  }

  /** Of how many partitions each server is the preferred primary. */
  public static Map<ServerId, Integer> primaryCounts(List<PartitionState> partitions) {
    Map<ServerId, Integer> counts = new HashMap<>();
    partitions.forEach(entry -> counts.merge(entry.preferredPrimary(), 1, Integer::sum));
    return counts;
  }
}
