package io.sandrift.volume.api.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The zones (failure domains), and whether the cluster would survive the loss of each.
 *
 * @param preferred the zone that keeps serving after a network split; empty if none was chosen
 */
public record ZoneList(String preferred, List<Zone> zones, List<String> notes) {

  /**
   * One zone.
   *
   * @param servers those that run
   * @param votes its voters in ZooKeeper; null unless Sandrift runs the ensemble
   * @param hosts the subnets of its hosts
   * @param risks why its loss would cause an outage
   */
  public record Zone(
      String name,
      List<String> servers,
      @Nullable Long votes,
      long freeBytes,
      List<String> hosts,
      boolean mayFail,
      List<String> risks) {}
}
