package io.sandrift.volume.space;

import io.sandrift.load.membership.ServerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The bytes that rebuilds may still put on each disk of each server. A partition can't span disks,
 * so a server's total doesn't tell whether it can take one. A server that isn't listed takes
 * anything. Mutable; used by one thread.
 */
public final class FreeSpaceByDisk {

  private final Map<ServerId, List<Long>> available = new HashMap<>();

  public FreeSpaceByDisk(Map<ServerId, List<Fullness>> disks) {
    disks.forEach(
        (server, its) ->
            available.put(
                server,
                new ArrayList<>(
                    its.stream().map(SpaceAdmission.REBUILD::availableBytes).toList())));
  }

  public FreeSpaceByDisk copy() {
    FreeSpaceByDisk copy = new FreeSpaceByDisk(Map.of());
    available.forEach((server, disks) -> copy.available.put(server, new ArrayList<>(disks)));
    return copy;
  }

  /** Whether one of the server's disks has space for a whole partition. */
  public boolean fits(ServerId server, long bytes) {
    return largestBytes(server) >= Math.max(1, bytes);
  }

  /** The size of the largest partition that the server can take. */
  public long largestBytes(ServerId server) {
    List<Long> disks = available.get(server);
    return disks == null ? Long.MAX_VALUE : disks.stream().max(Long::compare).orElse(0L);
  }

  /**
   * Puts a partition on the server's emptiest disk. Real servers prefer that one too, though it
   * leaves less space for large partitions than a tight fit would.
   *
   * @return false if it fits on no disk; then nothing has changed
   */
  public boolean take(ServerId server, long bytes) {
    if (!fits(server, bytes)) {
      return false;
    }
    List<Long> disks = available.get(server);
    if (disks != null) {
      long largest = largestBytes(server);
      disks.set(disks.indexOf(largest), largest - bytes);
    }
    return true;
  }
}
