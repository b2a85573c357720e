package io.sandrift.deploy.simulation;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.placement.PlacementTopology;
import io.sandrift.volume.placement.ReplicaShares;
import io.sandrift.volume.space.ClusterSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A simulated volume of a {@link ModelCluster}. It has one host, whose rate is limited by the
 * volume's slowest disk.
 */
final class ModelVolume {

  /** The shares of a host's commands. */
  enum Mix {
    READS(1, 0, 0),
    DURABLE_WRITES(0, 1, 0),
    CACHED_WRITES(0, 0, 1),
    ALL_KINDS(0.5, 0.25, 0.25);

    /** The cache merges so many writes into one access. */
    private static final int MERGED = 8;

    final double reads;
    final double durable;
    final double cached;

    Mix(double reads, double durable, double cached) {
      this.reads = reads;
      this.durable = durable;
      this.cached = cached;
    }

    /** What one command costs each copy, apart from reading. */
    double writeAccesses() {
      return durable + cached / MERGED;
    }
  }

  final VolumeId id;
  final VolumeName name;
  final int copies;
  final Mix mix;
  final List<ModelPartition> partitions = new ArrayList<>();

  /** Commands a second; 0 for an idle volume. */
  double demand;

  /** The demand within the planner's limit. */
  double asked;

  double iops;
  int minIops;
  String diskClass = "";
  Locality locality = Locality.STRIPED;

  /** The server of each of its sessions; empty if the planner isn't told. */
  List<ServerId> sessions = List.of();

  /** The bytes by which each partition grows in a second, whatever the service. */
  long growth;

  /** When it will have grown to its size. */
  int fullAt;

  /** Its size, if that is more than it will grow to. */
  long sizeBytes;

  private @Nullable ReplicaShares shares;

  ModelVolume(int number, int copies, Mix mix, double demand) {
    this.id = new VolumeId(new UUID(0, number));
    this.name = new VolumeName("v" + number);
    this.copies = copies;
    this.mix = mix;
    this.demand = demand;
  }

  List<PartitionState> entries() {
    return partitions.stream().map(each -> each.entry).toList();
  }

  ReplicaShares shares(PlacementTopology servers) {
    if (shares == null) {
      shares =
          new ReplicaShares(
              new PartitionMap(id, 0, entries()), copies, servers, ClusterSpace.UNKNOWN);
    }
    return shares;
  }

  /** The servers or the replicas have changed. */
  void forgetShares() {
    shares = null;
  }

  boolean isWritten() {
    return growth > 0 || (demand > 0 && mix != Mix.READS);
  }
}
