package io.sandrift.volume.redundancy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One server's report on its replicas of one volume, from which the volume's {@link Redundancy} is
 * computed. It lists only the replicas whose state can't be inferred from the partition map.
 *
 * @param replicas by partition number
 * @param partitionBytes the mean size of the server's replicas
 * @param savedBytes how much of that compression saves
 * @param bytesPerSecond the rate at which the server sends data to this volume's resyncing replicas
 * @param fault why none of the server's replicas can be used; null if they can
 * @param withoutRoom reported by a primary: the servers that lack the free space for missing
 *     replicas
 * @param lost the partitions whose replica is, or may be, on a disk that can't be used now
 * @param absent the server's disks that are missing
 */
public record VolumeReplicaReport(
    Map<Integer, Replica> replicas,
    long partitionBytes,
    long savedBytes,
    long bytesPerSecond,
    @Nullable Fault fault,
    Set<String> withoutRoom,
    Set<Integer> lost,
    AbsentDisks absent) {

  /** The report of a server whose replicas all agree with the map. */
  public static final VolumeReplicaReport NOTHING = new VolumeReplicaReport(Map.of(), 0, 0);

  /** The reason why a running server can't serve its replicas. */
  public enum Fault {
    DISK_FAILED,
    NOT_OPENED
  }

  /**
   * @param names as in "a:d2"
   * @param partitions those of which these disks may have a better copy than the one in use
   */
  public record AbsentDisks(List<String> names, Set<Integer> partitions) {
    public static final AbsentDisks NONE = new AbsentDisks(List.of(), Set.of());
  }

  public VolumeReplicaReport(
      Map<Integer, Replica> replicas,
      long partitionBytes,
      long bytesPerSecond,
      @Nullable Fault fault,
      Set<String> withoutRoom) {
    this(
        replicas,
        partitionBytes,
        0,
        bytesPerSecond,
        fault,
        withoutRoom,
        Set.of(),
        AbsentDisks.NONE);
  }

  /** The same, with these partitions on a disk that can't be used. */
  public VolumeReplicaReport withLost(Set<Integer> partitions) {
    return new VolumeReplicaReport(
        replicas,
        partitionBytes,
        savedBytes,
        bytesPerSecond,
        fault,
        withoutRoom,
        partitions,
        absent);
  }

  public VolumeReplicaReport withSaved(long bytes) {
    return new VolumeReplicaReport(
        replicas, partitionBytes, bytes, bytesPerSecond, fault, withoutRoom, lost, absent);
  }

  /** The space that a copy of one of the server's replicas takes at most, on average. */
  public long storedBytes() {
    return partitionBytes - savedBytes;
  }

  public VolumeReplicaReport with(AbsentDisks disks) {
    return new VolumeReplicaReport(
        replicas, partitionBytes, savedBytes, bytesPerSecond, fault, withoutRoom, lost, disks);
  }

  public VolumeReplicaReport(
      Map<Integer, Replica> replicas,
      long partitionBytes,
      long bytesPerSecond,
      @Nullable Fault fault) {
    this(replicas, partitionBytes, bytesPerSecond, fault, Set.of());
  }

  public VolumeReplicaReport(
      Map<Integer, Replica> replicas, long partitionBytes, long bytesPerSecond) {
    this(replicas, partitionBytes, bytesPerSecond, null);
  }

  /** The same without the replicas whose absence doesn't change the volume's state. */
  public VolumeReplicaReport abridged(PartitionMap map, ServerId server) {
    Map<Integer, Replica> telling = new HashMap<>();
    replicas.forEach(
        (partition, replica) -> {
          PartitionState entry = map.entry(partition);
          boolean isDoubtful = replica.unsure() || replica.lastInSync() == 0;
          if (replica.leading() != entry.primary().equals(server)
              || replica.bytesToCopy() > 0
              || !replica.aside().isEmpty()
              || (isDoubtful && entry.inSync().contains(server))) {
            telling.put(partition, replica);
          }
        });
    return new VolumeReplicaReport(
        telling, partitionBytes, savedBytes, bytesPerSecond, fault, withoutRoom, lost, absent);
  }

  boolean findsNoSpaceAt(ServerId server) {
    return withoutRoom.contains(server.value());
  }

  /** The same, of a server with that fault. */
  public VolumeReplicaReport with(Fault found) {
    return new VolumeReplicaReport(
        replicas, partitionBytes, savedBytes, bytesPerSecond, found, withoutRoom, lost, absent);
  }

  /**
   * @param lastInSync the last epoch at which it was in sync; 0 for an empty disk
   * @param unsure whether it may have lost writes that weren't flushed
   * @param bytesToCopy of a primary: what its joining replicas still lack
   * @param aside of a primary: the servers whose slow copies it leaves out until they are replaced
   */
  public record Replica(
      boolean leading, long lastInSync, boolean unsure, long bytesToCopy, Set<String> aside) {}
}
