package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.volume.catalog.VolumeId;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The interface through which background jobs move this server's replicas and primary roles, and
 * read their status. Thread-safe; no method blocks. A command that can't be carried out now is
 * ignored, so the caller must check the partition map, and repeat it.
 */
public interface ReplicaControl {

  /**
   * Changes which servers hold a partition whose primary is this server. New replicas join by
   * themselves, and dropped ones free their data. A replica is dropped only once this server has
   * read and repaired its own, which continues while the command is repeated.
   *
   * @param epoch the epoch of the entry on which the decision was based
   * @param replicas the new servers, including this one
   */
  void place(VolumeId volume, int partition, long epoch, List<ServerId> replicas);

  /** Hands the primary role for a partition to another in-sync replica. */
  void handOver(VolumeId volume, int partition, ServerId to);

  /** Notes the servers that were removed and have stopped. No repair waits for their replicas. */
  default void noteLeft(Set<ServerId> servers) {}

  /** The number of the disk that has a partition at this server. */
  default int diskOf(VolumeId volume, int partition) {
    return 0;
  }

  /** Adds a listener for changes of a map or of a replica's role. It must not block. */
  void onChange(Runnable listener);

  /**
   * Returns the status of this server's replicas of replicated partitions, at most a second old.
   */
  List<ReplicaStatus> statuses(VolumeId volume);

  /**
   * Notes, by volume, the servers that lack space for its missing replicas. Replaces the previous
   * note.
   */
  default void noteWithoutSpace(Map<VolumeId, Set<ServerId>> servers) {}

  /** Returns the servers that {@link #noteWithoutSpace} last named for the volume. */
  default Set<ServerId> withoutSpace(VolumeId volume) {
    return Set.of();
  }

  /**
   * Makes these replicas refuse data as if their disk were full, while they are out of sync.
   * Replaces the previous call's set.
   */
  default void holdBack(Set<PartitionId> partitions) {}

  /** How many bytes this server has sent to resyncing replicas since its start. */
  long copiedBytes();

  /** The recent rate of {@link #copiedBytes}, in bytes per second. */
  double copiedBytesPerSecond();

  /** How often this server has taken a partition over from another one since its start. */
  long takeovers();

  /** The factor for timeouts and pauses: above 1 while some server is short of processor time. */
  default int stretch() {
    return 1;
  }
}
