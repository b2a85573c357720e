package io.sandrift.volume.space;

import io.sandrift.volume.space.Fullness.Level;
import java.util.List;

/**
 * Decides whether a disk may receive a replica, by its free space and its disk class. Each constant
 * is a reason for moving a replica; the more urgent the reason, the fuller the disk may become. All
 * code that moves replicas checks the disk here, and the server with {@link ServerRanking}. No I/O.
 */
public enum SpaceAdmission {
  /**
   * A move for performance or to the right disk class. It never takes a disk above the level {@code
   * FILLING}.
   */
  BALANCE(Level.FILLING),

  /** A move to an emptier disk. */
  RELIEF(Level.NEARLY_FULL),

  /**
   * The rebuild of a missing replica. For this reason and the next, a replica may leave its disk
   * class, or use the space of the trash.
   */
  REBUILD(Level.NEARLY_FULL),

  /**
   * A plan or a drain, the rescue of a last copy from a failing disk, or a move that keeps writes
   * from being refused.
   */
  NEED(Level.RESERVE);

  private final Level maxLevel;

  SpaceAdmission(Level maxLevel) {
    this.maxLevel = maxLevel;
  }

  /**
   * Returns the rule for moves that free space on a disk, which depends on how full that disk is.
   */
  public static SpaceAdmission forFreeingSpace(Fullness source) {
    return source.isAbove(Level.FULL) ? NEED : RELIEF;
  }

  /** The bytes that may still arrive at a disk. */
  public long availableBytes(Fullness disk) {
    long availableBytes = disk.bytesBelow(maxLevel);
    boolean sparesTrash = !isNeeded() && disk.trashBytes() > 0;
    return Math.max(
        0, sparesTrash ? Math.min(availableBytes, disk.bytesBeforePurge()) : availableBytes);
  }

  /** The bytes that may still arrive at all these disks together. */
  public long availableBytes(List<Fullness> disks) {
    return disks.stream().mapToLong(this::availableBytes).sum();
  }

  private boolean isNeeded() {
    return this == REBUILD || this == NEED;
  }

  /** A disk without free space doesn't even take an empty copy, which would grow there. */
  public boolean hasSpace(Fullness disk, long bytes) {
    return availableBytes(disk) >= Math.max(1, bytes);
  }

  /**
   * Whether a copy may go from a disk of one class to a disk of another. A copy that is outside its
   * class already may move within the class where it is.
   *
   * @param pin the class that its volume asks for; empty for any
   */
  public boolean allowsClass(String pin, String from, String to) {
    return isNeeded() || isInClass(pin, to) || from.equals(to);
  }

  /**
   * @param pin the class that a volume asks for; empty for any
   */
  public static boolean isInClass(String pin, String diskClass) {
    return pin.isEmpty() || pin.equals(diskClass);
  }
}
