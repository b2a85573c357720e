package io.sandrift.volume.redundancy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A test fixture that builds a volume's partition map and its servers' reports. Servers are named
 * by one letter each; a, b and c answer unless the test says otherwise.
 */
final class RedundancyFixture {
  static final RedundancyMessages.Rebuilds NO_OTHER_TROUBLE =
      new RedundancyMessages.Rebuilds(
          Duration.ofMinutes(15), server -> false, server -> false, List.of());

  private final List<PartitionState> entries = new ArrayList<>();
  private final Map<ServerId, VolumeReplicaReport> reports = new HashMap<>();
  private final Map<ServerId, String> zones = new HashMap<>();
  private final Volume volume;

  RedundancyFixture(int replicas, int minInSync) {
    volume =
        new Volume(
                VolumeId.random(), VolumeSpec.of(new VolumeName("db"), 1L << 30), Instant.EPOCH, 0)
            .changed(
                JsonNodeFactory.instance
                    .objectNode()
                    .put("replicas", replicas)
                    .put("minInSync", minInSync));
    ids("abc")
        .forEach(server -> reports.put(server, new VolumeReplicaReport(new HashMap<>(), 0, 0)));
  }

  static ServerId id(String letter) {
    return new ServerId(letter);
  }

  static List<ServerId> ids(String letters) {
    return letters.chars().mapToObj(Character::toString).map(ServerId::new).toList();
  }

  RedundancyFixture partition(String replicas, String inSync) {
    entries.add(new PartitionState(9, ids(replicas), ids(inSync)));
    return this;
  }

  RedundancyFixture away(String servers) {
    ids(servers).forEach(reports::remove);
    return this;
  }

  RedundancyFixture inOneZone(String servers) {
    ids(servers).forEach(server -> zones.put(server, servers));
    return this;
  }

  /** These servers report this state for the last partition, and that they are not its primary. */
  RedundancyFixture waiting(String servers, long lastInSync, boolean isUnsure) {
    for (ServerId server : ids(servers)) {
      reports
          .get(server)
          .replicas()
          .put(
              entries.size() - 1,
              new VolumeReplicaReport.Replica(false, lastInSync, isUnsure, 0, Set.of()));
    }
    return this;
  }

  RedundancyFixture failed(String server, VolumeReplicaReport.Fault fault) {
    return says(server, VolumeReplicaReport.NOTHING.with(fault));
  }

  RedundancyFixture says(String server, VolumeReplicaReport report) {
    reports.put(id(server), report);
    return this;
  }

  PartitionMap map() {
    return new PartitionMap(volume.id(), 0, entries);
  }

  Redundancy judged() {
    return new Redundancy(volume, PackedMap.of(map()), reports, zones, false);
  }
}
