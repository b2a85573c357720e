package io.sandrift.volume.space;

import io.sandrift.volume.space.Fullness.Level;
import java.util.List;

/**
 * Says whether a copy may go to a disk, by room and class. Every mover asks here, and {@link
 * Ranking} for the server. The more urgent its reason, the more a move may cost. Pure.
 */
public enum Admission {
  /** A move for speed or for a class. It never makes a disk one that is filling. */
  BALANCE(Level.FILLING),

  /** A move to an emptier disk. */
  RELIEF(Level.NEARLY_FULL),

  /** A missing copy. From here on, a copy may leave its class, or take the space of the trash. */
  REBUILD(Level.NEARLY_FULL),

  /**
   * A plan or a drain, the rescue of a last copy from a failing disk, or a move that keeps writes
   * from being refused.
   */
  NEED(Level.RESERVE);

  private final Level fullest;

  Admission(Level fullest) {
    this.fullest = fullest;
  }

  /** The terms on which a disk that is so full gives copies away for space. */
  public static Admission toRelieve(Fullness source) {
    return source.isAbove(Level.FULL) ? NEED : RELIEF;
  }

  /** The bytes that may still arrive at a disk. */
  public long room(Fullness disk) {
    long room = disk.roomBelow(fullest);
    boolean sparesTrash = !isNeeded() && disk.trashBytes() > 0;
    return Math.max(0, sparesTrash ? Math.min(room, disk.roomBeforePurge()) : room);
  }

  /** The bytes that may still arrive at all these disks together. */
  public long room(List<Fullness> disks) {
    return disks.stream().mapToLong(this::room).sum();
  }

  private boolean isNeeded() {
    return this == REBUILD || this == NEED;
  }

  /** A disk without room doesn't even take an empty copy, which would grow there. */
  public boolean hasRoom(Fullness disk, long bytes) {
    return room(disk) >= Math.max(1, bytes);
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
