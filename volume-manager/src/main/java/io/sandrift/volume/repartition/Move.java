package io.sandrift.volume.repartition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionState;

/**
 * One step of a repartition plan: a partition's replica moves from one server to another.
 *
 * @param volume the name of the lineage when the plan was made
 * @param volumeId of the lineage
 * @param partition 0 or more
 * @param bytes the bytes to copy, as of the time when the plan was made
 */
public record Move(
    VolumeName volume, VolumeId volumeId, int partition, ServerId from, ServerId to, long bytes) {

  public Move {
    if (partition < 0 || bytes < 0 || from.equals(to)) {
      throw new IllegalArgumentException(
          "partition "
              + partition
              + " of volume "
              + volume
              + " can't move from "
              + from
              + " to "
              + to
              + " with "
              + bytes
              + " bytes");
    }
  }

  /** Whether the copy is still on the source server. */
  public boolean isPending(PartitionState entry) {
    return entry.replicas().contains(from);
  }

  /**
   * Whether the move can be undone: the destination has taken the copy's place, whether or not the
   * old copy is dropped yet. False if the copy was instead dropped, or rebuilt elsewhere.
   */
  public boolean isReversible(PartitionState entry) {
    int place = entry.replicas().indexOf(to);
    return place >= 0 && (!isPending(entry) || place < entry.replicas().indexOf(from));
  }

  /** Whether the destination has the complete copy, whether or not the old copy is dropped yet. */
  public boolean hasArrived(PartitionState entry) {
    return isReversible(entry) && (!isPending(entry) || entry.inSync().contains(to));
  }

  /** Returns the opposite move. */
  public Move reversed() {
    return new Move(volume, volumeId, partition, to, from, bytes);
  }
}
