package io.sandrift.volume.space;

/**
 * The space usage of one disk or of several together, and the fill thresholds that all replica
 * moves and warnings share. Volumes in the trash count as free space. A capacity of 0 is never
 * full, and has no free space either. Immutable.
 *
 * @param storedBytes all that volumes take, those in the trash too
 * @param trashBytes what the trash takes of that; above 0 if a purge could take anything from here
 */
public record Fullness(long capacityBytes, long storedBytes, long trashBytes) {
  public static final Fullness NONE = new Fullness(0, 0);

  /** The fill thresholds, and what happens above each. docs/tasks/disks.md has the same table. */
  public enum Level {
    /**
     * A warning opens. Replicas move from the disk to emptier ones, and none moves to it for
     * performance.
     */
    FILLING(85),
    /**
     * The disk gets no replicas by routine moves or rebuilds. The trash is purged, and the status
     * names the server.
     */
    NEARLY_FULL(90),
    /** Snapshots are refused. */
    SCARCE(95),
    /** Writes are about to be refused, so copies leave even their class. */
    FULL(97),
    /** The rest is left to the hosts' writes. */
    RESERVE(98);

    private final int percent;

    Level(int percent) {
      this.percent = percent;
    }

    public int percent() {
      return percent;
    }

    public double share() {
      return percent / 100.0;
    }

    /** The bytes of a capacity that lie above this level. */
    public long headroom(long capacityBytes) {
      return capacityBytes / 100 * (100 - percent) + capacityBytes % 100 * (100 - percent) / 100;
    }
  }

  /** For space without trash, or whose trash was taken off already. */
  public Fullness(long capacityBytes, long usedBytes) {
    this(capacityBytes, usedBytes, 0);
  }

  public long usedBytes() {
    return Math.max(0, storedBytes - trashBytes);
  }

  public long freeBytes() {
    return Math.max(0, capacityBytes - usedBytes());
  }

  public double share() {
    return capacityBytes == 0 ? 0 : (double) usedBytes() / capacityBytes;
  }

  public boolean isAbove(Level level) {
    return capacityBytes > 0 && bytesBelow(level) < 0;
  }

  /** The bytes that still fit below a level; negative above it. */
  public long bytesBelow(Level level) {
    return capacityBytes - level.headroom(capacityBytes) - usedBytes();
  }

  /** The bytes that may still be stored before the trash is purged; negative once it is. */
  public long bytesBeforePurge() {
    return capacityBytes - Level.NEARLY_FULL.headroom(capacityBytes) - storedBytes;
  }

  /** With so many more bytes of volumes, or fewer. */
  public Fullness plus(long bytes) {
    return new Fullness(capacityBytes, storedBytes + bytes, trashBytes);
  }

  public Fullness and(Fullness other) {
    return new Fullness(
        capacityBytes + other.capacityBytes,
        storedBytes + other.storedBytes,
        trashBytes + other.trashBytes);
  }
}
