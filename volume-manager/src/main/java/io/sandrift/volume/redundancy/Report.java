package io.sandrift.volume.redundancy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionEntry;
import io.sandrift.volume.partition.PartitionMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What one server says of one volume. It names only the replicas that need a word; the others are
 * as the map says.
 *
 * @param replicas by partition
 * @param partitionBytes the mean size of its copies
 * @param bytesPerSecond that it sends to this volume's joining replicas
 * @param fault why none of its copies can be used; null if they can
 * @param withoutRoom of a primary: the servers that lack the room for missing copies
 * @param lost the partitions whose copy is, or may be, on a disk that can't be used now
 * @param absent the server's disks that are away
 */
public record Report(
    Map<Integer, Replica> replicas,
    long partitionBytes,
    long bytesPerSecond,
    @Nullable Fault fault,
    Set<String> withoutRoom,
    Set<Integer> lost,
    AbsentDisks absent) {

  /** The report of a server whose replicas all agree with the map. */
  public static final Report NOTHING = new Report(Map.of(), 0, 0);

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

  /** Servers of version 0.2 say nothing of room. */
  public Report {
    withoutRoom = Objects.requireNonNullElse(withoutRoom, Set.of());
    lost = Objects.requireNonNullElse(lost, Set.of());
    absent = Objects.requireNonNullElse(absent, AbsentDisks.NONE);
  }

  public Report(
      Map<Integer, Replica> replicas,
      long partitionBytes,
      long bytesPerSecond,
      @Nullable Fault fault,
      Set<String> withoutRoom) {
    this(replicas, partitionBytes, bytesPerSecond, fault, withoutRoom, Set.of(), AbsentDisks.NONE);
  }

  /** The same, with these partitions on a disk that can't be used. */
  public Report withLost(Set<Integer> partitions) {
    return new Report(
        replicas, partitionBytes, bytesPerSecond, fault, withoutRoom, partitions, absent);
  }

  public Report with(AbsentDisks disks) {
    return new Report(replicas, partitionBytes, bytesPerSecond, fault, withoutRoom, lost, disks);
  }

  public Report(
      Map<Integer, Replica> replicas,
      long partitionBytes,
      long bytesPerSecond,
      @Nullable Fault fault) {
    this(replicas, partitionBytes, bytesPerSecond, fault, Set.of());
  }

  public Report(Map<Integer, Replica> replicas, long partitionBytes, long bytesPerSecond) {
    this(replicas, partitionBytes, bytesPerSecond, null);
  }

  /** The same without the replicas whose absence doesn't change the volume's state. */
  public Report abridged(PartitionMap map, ServerId server) {
    Map<Integer, Replica> telling = new HashMap<>();
    replicas.forEach(
        (partition, replica) -> {
          PartitionEntry entry = map.entry(partition);
          boolean isDoubtful = replica.unsure() || replica.lastInSync() == 0;
          if (replica.leading() != entry.primary().equals(server)
              || replica.bytesToCopy() > 0
              || !replica.aside().isEmpty()
              || (isDoubtful && entry.inSync().contains(server))) {
            telling.put(partition, replica);
          }
        });
    return new Report(telling, partitionBytes, bytesPerSecond, fault, withoutRoom, lost, absent);
  }

  boolean findsNoRoomAt(ServerId server) {
    return withoutRoom.contains(server.value());
  }

  /** The same, of a server with that fault. */
  public Report with(Fault found) {
    return new Report(replicas, partitionBytes, bytesPerSecond, found, withoutRoom, lost, absent);
  }

  /**
   * @param lastInSync the last epoch at which it was in sync; 0 for an empty disk
   * @param unsure whether it may have lost writes that weren't flushed
   * @param bytesToCopy of a primary: what its joining replicas still lack
   * @param aside of a primary: the servers whose slow copies it leaves out until they are replaced
   */
  public record Replica(
      boolean leading, long lastInSync, boolean unsure, long bytesToCopy, Set<String> aside) {

    /** Earlier versions name no copies that are aside. */
    public Replica {
      aside = Objects.requireNonNullElse(aside, Set.of());
    }
  }
}
