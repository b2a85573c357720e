package io.sandrift.volume.redundancy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionEntry;
import io.sandrift.volume.partition.PartitionMap;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A test fixture that builds a volume's partition map and its servers' reports. Servers are named by one letter each; a, b and c answer unless the test says otherwise.
 */
final class Scene {
  static final RedundancyWords.Rebuilds NO_OTHER_TROUBLE =
      new RedundancyWords.Rebuilds(
          Duration.ofMinutes(15), server -> false, server -> false, List.of(), List.of());

  private final List<PartitionEntry> entries = new ArrayList<>();
  private final Map<ServerId, Report> reports = new HashMap<>();
  private final Map<ServerId, String> zones = new HashMap<>();
  private final Volume volume;

  Scene(int replicas, int minInSync) {
    volume =
        new Volume(
                VolumeId.random(), VolumeSpec.of(new VolumeName("db"), 1L << 30), Instant.EPOCH, 0)
            .changed(
                JsonNodeFactory.instance
                    .objectNode()
                    .put("replicas", replicas)
                    .put("minInSync", minInSync));
    ids("abc").forEach(server -> reports.put(server, new Report(new HashMap<>(), 0, 0)));
  }

  static ServerId id(String letter) {
    return new ServerId(letter);
  }

  static List<ServerId> ids(String letters) {
    return letters.chars().mapToObj(Character::toString).map(ServerId::new).toList();
  }

  Scene partition(String replicas, String inSync) {
    entries.add(new PartitionEntry(9, ids(replicas), ids(inSync)));
    return this;
  }

  Scene away(String servers) {
    ids(servers).forEach(reports::remove);
    return this;
  }

  Scene inOneZone(String servers) {
    ids(servers).forEach(server -> zones.put(server, servers));
    return this;
  }

  /** These servers report this state for the last partition, and that they are not its primary. */
  Scene waiting(String servers, long lastInSync, boolean isUnsure) {
    for (ServerId server : ids(servers)) {
      reports
          .get(server)
          .replicas()
          .put(entries.size() - 1, new Report.Replica(false, lastInSync, isUnsure, 0, Set.of()));
    }
    return this;
  }

  Scene failed(String server, Report.Fault fault) {
    return says(server, Report.NOTHING.with(fault));
  }

  Scene says(String server, Report report) {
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
