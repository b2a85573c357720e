package io.sandrift.volume.space;

import io.sandrift.load.membership.ServerId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Estimates by what share all data may grow until one server's partitions no longer fit whole on
 * the other servers' disks. {@link Headroom} only adds up free bytes, which is too hopeful where
 * partitions are large. No I/O.
 *
 * @param large the server's replicas that are too large to fill any gap
 * @param smallBytes its other replicas, which are taken to spread over all free space
 * @param others the disks of the other servers
 */
public record RebuildMargin(
    List<Replica> large, long smallBytes, Map<ServerId, List<Fullness>> others) {

  /** Beyond this growth, today's sizes and places say too little. */
  private static final int MAX_PERCENT = 25;

  /**
   * @param holders the servers that have the partition already
   */
  public record Replica(long bytes, List<ServerId> holders) {}

  /** 0 if they don't fit now; empty if they fit for as long as can be foreseen. */
  public OptionalInt percent() {
    return IntStream.rangeClosed(0, MAX_PERCENT)
        .filter(percent -> !large.isEmpty() && !fits(1 + percent / 100.0))
        .map(percent -> Math.max(0, percent - 1))
        .findFirst();
  }

  private boolean fits(double growth) {
    FreeSpaceByDisk space = new FreeSpaceByDisk(disksAfter(growth));
    List<Replica> smallestFirst =
        large.stream().sorted(Comparator.comparingLong(Replica::bytes)).toList();
    for (Replica replica : smallestFirst) {
      Optional<ServerId> to =
          others.keySet().stream()
              .filter(server -> !replica.holders.contains(server))
              .sorted()
              .max(Comparator.comparingLong(space::largestBytes));
      // Without another server there is no rebuild, whatever the space.
      if (to.isPresent() && !space.take(to.get(), (long) (replica.bytes * growth))) {
        return false;
      }
    }
    return true;
  }

  /** With the growth, and with the small replicas, which are rebuilt first. */
  private Map<ServerId, List<Fullness>> disksAfter(double growth) {
    UnaryOperator<Fullness> grown = disk -> disk.plus((long) (disk.usedBytes() * (growth - 1)));
    long available =
        SpaceAdmission.REBUILD.availableBytes(
            others.values().stream().flatMap(List::stream).map(grown).toList());
    double taken = smallBytes * growth / Math.max(1, available);
    UnaryOperator<Fullness> withSmall =
        disk -> disk.plus((long) (SpaceAdmission.REBUILD.availableBytes(disk) * taken));
    Map<ServerId, List<Fullness>> after = new HashMap<>();
    others.forEach(
        (server, disks) -> after.put(server, disks.stream().map(grown).map(withSmall).toList()));
    return after;
  }
}
