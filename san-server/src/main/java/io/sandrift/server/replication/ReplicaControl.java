package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Commands to this server's replicas. Safe for all threads; doesn't block. A command that can't be
 * carried out now is dropped: check the map, and repeat it.
 */
public interface ReplicaControl {

  /** The version of the peer protocol that all servers must speak before there are replicas. */
  int PROTOCOL = 2;

  /**
   * Changes which servers hold a partition that this one leads. New ones join by themselves, and
   * those that are left out free their copies.
   *
   * @param epoch of the entry by which this was decided
   * @param replicas this server among them
   */
  void place(VolumeId volume, int partition, long epoch, List<ServerId> replicas);

  /** Gives the lead of a partition to another member of its set. */
  void handOver(VolumeId volume, int partition, ServerId to);

  /** Has joins copy at this pace from now on. */
  void paceBy(JoinPace pace);

  /**
   * Tells of each change of a map or of a replica's role from now on; the listener must not block.
   */
  void onChange(Runnable listener);

  /** This server's replicas, of partitions that have several; no older than a second. */
  List<ReplicaStatus> standings(VolumeId volume);

  /** Notes, by volume, the servers that lack the room for its missing copies. Replaces the last. */
  default void noteWithoutRoom(Map<VolumeId, Set<ServerId>> servers) {}

  /** As last noted. */
  default Set<ServerId> withoutRoom(VolumeId volume) {
    return Set.of();
  }

  /** How many bytes this server has sent to joining replicas since its start. */
  long copiedBytes();

  /** The same for each second, lately. */
  double copiedBytesPerSecond();

  /** How often this server has taken a partition over from another one since its start. */
  long takeovers();
}
