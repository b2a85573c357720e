package io.sandrift.volume.redundancy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PackedMap;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Computes volumes' redundancy, and caches each result for as long as its inputs are unchanged. So
 * a check of all volumes visits the partitions of only the volumes that have changed. Safe for all
 * threads.
 */
public final class RedundancyCache {
  /**
   * The inputs that all volumes share: the servers that answer, without their reports, and the
   * zones.
   */
  private record Servers(Map<ServerId, VolumeReplicaReport> quiet, Map<ServerId, String> zones) {}

  private volatile Map<VolumeId, Redundancy> known = Map.of();

  /** Kept while it is equal, so that results share it and compare it by identity. */
  private Servers servers = new Servers(Map.of(), Map.of());

  /**
   * @param answers for each server that answered, its reports by lineage
   * @param zones of the servers whose zone is known
   */
  public synchronized Evaluation evaluate(
      Map<ServerId, Map<String, VolumeReplicaReport>> answers, Map<ServerId, String> zones) {
    Servers now =
        new Servers(
            answers.keySet().stream()
                .collect(Collectors.toMap(server -> server, server -> VolumeReplicaReport.NOTHING)),
            zones);
    if (!now.equals(servers)) {
      servers = now;
    }
    return new Evaluation(servers, answers);
  }

  /** Caches the results of a check of all volumes, in place of the previous results. */
  public void keep(List<Redundancy> results) {
    keepByVolume(results);
  }

  /** Caches the results likewise, and returns them by volume. */
  public Map<VolumeId, Redundancy> keepByVolume(List<Redundancy> results) {
    Map<VolumeId, Redundancy> byVolume = new HashMap<>(2 * results.size());
    results.forEach(each -> byVolume.put(each.volume().id(), each));
    known = byVolume;
    return Collections.unmodifiableMap(byVolume);
  }

  /** Computes volumes' redundancy from the reports of one poll of all servers. */
  public final class Evaluation {
    private final Servers common;
    private final Map<VolumeId, Map<ServerId, VolumeReplicaReport>> reported = new HashMap<>();

    private Evaluation(Servers common, Map<ServerId, Map<String, VolumeReplicaReport>> answers) {
      this.common = common;
      answers.forEach(
          (server, reports) ->
              reports.forEach(
                  (lineage, report) ->
                      reported
                          .computeIfAbsent(
                              VolumeId.parse(lineage), first -> new HashMap<>(common.quiet()))
                          .put(server, report)));
    }

    /**
     * @param isClosed whether the volume is unused, so that no replica takes over before the next
     *     login
     */
    public Redundancy of(Volume volume, PackedMap map, boolean isClosed) {
      Map<ServerId, VolumeReplicaReport> reports =
          reported.getOrDefault(volume.lineage(), common.quiet());
      Redundancy result = known.get(volume.id());
      if (result == null || !result.isFrom(volume, map, reports, common.zones(), isClosed)) {
        result = new Redundancy(volume, map, reports, common.zones(), isClosed);
      }
      return result;
    }
  }
}
