package io.sandrift.server.replication.reconcile;

import io.sandrift.volume.space.CopySize;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.SpaceAdmission;
import java.util.List;
import java.util.function.Predicate;

/**
 * The free space that this server has for new replicas. Space held by the trash counts as free.
 *
 * @param disks the disks that accept new replicas
 * @param isRoomy whether the placement ranking still rates this server as having ample space after
 *     adding that size, by this server's own figures
 * @param rebuildingBytes the space that rebuilding the replicas of its own dead disks is about to
 *     take
 */
public record FreeSpace(List<Fullness> disks, Predicate<CopySize> isRoomy, long rebuildingBytes) {

  public static final FreeSpace NONE = new FreeSpace(List.of(), size -> false);

  public FreeSpace(List<Fullness> disks, Predicate<CopySize> isRoomy) {
    this(disks, isRoomy, 0);
  }

  long freeBytes() {
    return disks.stream().mapToLong(Fullness::freeBytes).sum();
  }

  /** What a plan may take; negative if the hosts' reserve is in use. */
  long unreservedBytes() {
    return disks.stream().mapToLong(disk -> disk.bytesBelow(Fullness.Level.RESERVE)).sum();
  }

  long bytes(SpaceAdmission terms) {
    return Math.min(unreservedBytes(), Math.max(0, terms.availableBytes(disks) - rebuildingBytes));
  }

  /** The limit for one partition. */
  long oneDiskBytes(SpaceAdmission terms) {
    return Math.min(bytes(terms), disks.stream().mapToLong(terms::availableBytes).max().orElse(0));
  }
}
