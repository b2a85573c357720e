package io.sandrift.server.replication.disks;

import io.sandrift.server.replication.protocol.LocationChoice;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Maps each partition of one lineage (a volume with its snapshots and clones) to the number of the
 * local disk that holds it. Immutable.
 */
public final class Locations {
  /** The location of a partition of which this server has nothing. */
  public static final int NONE = LocationChoice.NOWHERE;

  /** The location of a partition whose record can't be read. No disk has this number. */
  public static final int UNKNOWN = LocationChoice.UNKNOWN;

  /** The locations of a lineage that this server has never stored. */
  public static final Locations NOWHERE = new Locations(List.of(), NONE, 0);

  /** The locations of a lineage that was stored while the server had one disk. */
  public static final Locations FIRST_DISK = new Locations(List.of(), Disk.FIRST, 0);

  public static final Locations UNREADABLE = new Locations(List.of(), UNKNOWN, 0);

  private final int[] disks;
  private final int others;
  private final long lastMove;

  private Locations(List<Integer> disks, int others, long lastMove) {
    this.disks = disks.stream().mapToInt(Integer::intValue).toArray();
    this.others = others;
    this.lastMove = lastMove;
  }

  /**
   * @param disks by partition
   */
  public static Locations of(List<Integer> disks, long lastMove) {
    return new Locations(disks, UNKNOWN, lastMove);
  }

  /** The highest move number given out, also to missing disks; 0 until a location changes. */
  public long lastMove() {
    return lastMove;
  }

  public int diskOf(int partition) {
    return partition < disks.length ? disks[partition] : others;
  }

  /** Whether a disk is the location of any partition. */
  public boolean uses(int disk) {
    return disks.length == 0 ? others == disk : IntStream.of(disks).anyMatch(each -> each == disk);
  }

  /**
   * @param changes new disks by partition
   */
  Locations with(int partitions, Map<Integer, Integer> changes, long move) {
    return of(
        IntStream.range(0, partitions).mapToObj(p -> changes.getOrDefault(p, diskOf(p))).toList(),
        move);
  }

  /** These locations, and the other's for partitions that have none. */
  public Locations orElse(Locations other) {
    IntStream all = IntStream.range(0, disks.length);
    return of(all.mapToObj(p -> disks[p] == NONE ? other.diskOf(p) : disks[p]).toList(), lastMove);
  }

  /** The disks by partition. Empty for the constants. */
  public List<Integer> toList() {
    return IntStream.of(disks).boxed().toList();
  }
}
