package io.sandrift.volume.partition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The partition map of one volume: for each partition, the servers that hold it, and which of them
 * are in sync. Immutable.
 *
 * @param volume whose map it is
 * @param version 0 when it is placed; each write of changed entries adds one
 * @param entries one for each partition, by its number
 */
public record PartitionMap(VolumeId volume, int version, List<PartitionState> entries) {

  public PartitionMap {
    Objects.requireNonNull(volume, "volume");
    entries = List.copyOf(entries);
    if (entries.isEmpty()) {
      throw new IllegalArgumentException("a partition map without partitions");
    }
  }

  /** The entry of partition {@code partition}, 0 to {@code size() - 1}. */
  public PartitionState entry(int partition) {
    return entries.get(partition);
  }

  /** How many partitions there are. */
  public int size() {
    return entries.size();
  }

  /** All servers that hold, or are to hold, some partition. */
  public Set<ServerId> servers() {
    Set<ServerId> servers = new HashSet<>();
    entries.forEach(entry -> servers.addAll(entry.replicas()));
    return Set.copyOf(servers);
  }

  /** The servers that have a replica which isn't in sync. */
  public Set<ServerId> serversBehind() {
    Set<ServerId> behind = new HashSet<>();
    for (PartitionState entry : entries) {
      if (entry.inSync().size() < entry.replicas().size()) {
        for (ServerId server : entry.replicas()) {
          if (!entry.inSync().contains(server)) {
            behind.add(server);
          }
        }
      }
    }
    return behind;
  }

  /**
   * Returns this map with other replicas for one partition, whose epoch is one more than before.
   *
   * @param inSync a part of {@code replicas}
   */
  public PartitionMap moved(int partition, List<ServerId> replicas, List<ServerId> inSync) {
    List<PartitionState> changed = new ArrayList<>(entries);
    changed.set(
        partition, new PartitionState(entries.get(partition).epoch() + 1, replicas, inSync));
    return new PartitionMap(volume, version, changed);
  }

  /** Whether some partition has more than one replica. */
  public boolean isReplicated() {
    // A plain loop, since this is called for each flush.
    for (PartitionState entry : entries) {
      if (entry.isReplicated()) {
        return true;
      }
    }
    return false;
  }

  /** Whether some partition is {@linkplain PartitionState#isBlank blank}. */
  public boolean hasBlankEntries() {
    return entries.stream().anyMatch(PartitionState::isBlank);
  }

  /** The sum of its entries' {@linkplain PartitionState#losses() losses}; it never falls. */
  public long losses() {
    long losses = 0;
    for (PartitionState entry : entries) {
      losses += entry.losses();
    }
    return losses;
  }
}
