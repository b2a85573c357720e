package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.partition.PartitionState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which of a server's disks holds its current replica of a partition (the
 * <em>location</em>), and whether the orphaned data on its other disks are kept or erased. No other
 * class may make these decisions. It does no I/O.
 *
 * <pre>
 *   a move fills the disk ──recorded──▶ SERVE ──moved on──▶ KEEP ──new one is in sync──▶ ERASE
 *                                         ▲                  │
 *   the record is outdated ──▶ WAIT ──▶ ADOPT                └──a recovery hasn't seen it──▶ PRESERVE
 * </pre>
 *
 * <p>ZooKeeper's record names the location while the replica is in sync, or has caught up on that
 * disk once. Otherwise the record may be older than the disks, and their <em>move numbers</em>
 * decide. A disk gets a higher number than all before it once ZooKeeper has recorded it as the
 * location, and before it is written as such. So the disk with the highest number has the newest
 * data, however little it holds.
 */
public final class LocationChoice {

  /** The rules that servers use. */
  public static final LocationChoice RULES = new LocationChoice(SafetyRule.Book.ALL);

  /**
   * The location while a disk that could have a higher move number is missing. No disk has this
   * number.
   */
  public static final int WAIT = Integer.MIN_VALUE;

  /** The location of a partition of which the server has nothing. */
  public static final int NOWHERE = -1;

  /** The recorded location if the record can't be read. No disk has this number. */
  public static final int UNKNOWN = -2;

  /** The move number of a copy that has never moved, or was moved by version 0.2. */
  public static final long UNNUMBERED = 0;

  /** The move number at a disk that is being filled or was erased: its data are no copy. */
  public static final long NO_COPY = -1;

  /** The move number of a copy that is preserved. It never becomes the location again. */
  public static final long PRESERVED = -2;

  /** What becomes of one disk's data of a partition. */
  public enum Verdict {
    /** The disk is the location. */
    SERVE,
    /** The disk has the copy, and is to be recorded as the location. */
    ADOPT,
    /** Nothing is touched, since the location isn't settled, or this disk can't be seen. */
    WAIT,
    /** An orphaned copy stays until the copy that replaces it is in sync. */
    KEEP,
    /** A copy that may be newer than the one that a recovery has taken stays for good. */
    PRESERVE,
    /** The data may go, once they have repaired what is damaged in the location. */
    ERASE
  }

  /**
   * What a working disk has of a partition.
   *
   * @param units counts the stripe units that it stores
   */
  public record Copy(
      int disk, boolean isGivenUp, long move, ReplicaRecord record, LongSupplier units) {}

  /**
   * What ZooKeeper says of a partition at a server.
   *
   * @param location a disk, {@link #NOWHERE} or {@link #UNKNOWN}
   * @param isRecorded false if the lineage has no record of locations
   * @param lastMove the highest move number that the record has given out
   */
  public record Catalog(
      PartitionState entry, ServerId self, int location, boolean isRecorded, long lastMove) {
    boolean isInSync() {
      return entry.inSync().contains(self);
    }

    boolean isPlacedHere() {
      return entry.replicas().contains(self);
    }
  }

  /** What the server's disks hold. Most decisions call neither method. */
  public interface DiskFacts {
    /** One for each working disk. */
    List<Copy> copies();

    /** Whether a disk that doesn't work may come back. */
    boolean isOneAway();
  }

  private final SafetyRule.Book rules;

  LocationChoice(SafetyRule.Book rules) {
    this.rules = rules;
  }

  /** Whether the only copy in sync was on a newer disk of this server. */
  public static boolean awaitsRecovery(PartitionState entry, ServerId self) {
    return entry.inSync().size() == 1 && entry.primary().equals(MissingDisk.of(self));
  }

  /**
   * Returns the disk that has the copy, the recorded location if none knows better, or {@link
   * #WAIT}.
   */
  public int location(Catalog catalog, DiskFacts disks) {
    if (catalog.location == UNKNOWN) {
      return UNKNOWN;
    }
    if (awaitsRecovery(catalog.entry, catalog.self)) {
      return disks.isOneAway() && rules.has(SafetyRule.RECOVERIES_WAIT_FOR_ALL_DISKS)
          ? WAIT
          : newest(catalog, disks.copies().stream());
    }
    // Should the in-sync replicas be lost before this replica catches up, its old copies are all
    // that remains.
    return isBehindOnAnUnprovenLocation(catalog, disks)
        ? newest(catalog, disks.copies().stream().filter(copy -> copy.record.isOfUnknownAge()))
        : catalog.location;
  }

  /**
   * Whether a missing disk may have a better copy than the location. The replica may catch up
   * meanwhile, but a recovery must wait.
   */
  public boolean mayBeOnAbsentDisk(Catalog catalog, DiskFacts disks) {
    return (awaitsRecovery(catalog.entry, catalog.self)
            || isBehindOnAnUnprovenLocation(catalog, disks))
        && disks.isOneAway();
  }

  private static boolean isBehindOnAnUnprovenLocation(Catalog catalog, DiskFacts disks) {
    return !catalog.isInSync()
        && catalog.isPlacedHere()
        && (catalog.isRecorded || catalog.location != NOWHERE)
        && on(catalog.location, disks)
            .map(location -> location.record.isNone() || location.record.isOfUnknownAge())
            .orElse(catalog.location == NOWHERE);
  }

  /** Among copies without numbers, the largest is the best guess. */
  private int newest(Catalog catalog, Stream<Copy> copies) {
    record Rank(int disk, long move, long units) {}
    boolean hasNumbers = rules.has(SafetyRule.LOCATIONS_FOLLOW_MOVE_NUMBERS);
    return copies
        .filter(copy -> !copy.isGivenUp)
        .map(
            copy -> {
              long move = hasNumbers ? copy.move : UNNUMBERED;
              // Away from the location, data without a number count only on a restored disk.
              boolean counts =
                  move == UNNUMBERED
                      && (copy.disk == catalog.location || copy.record.isOfUnknownAge());
              return new Rank(copy.disk, move, counts ? copy.units.getAsLong() : 0);
            })
        .filter(rank -> rank.move > UNNUMBERED || rank.units > 0)
        .max(
            Comparator.comparingLong(Rank::move)
                .thenComparingLong(Rank::units)
                .thenComparing(rank -> rank.disk == catalog.location))
        .map(Rank::disk)
        .orElse(catalog.location);
  }

  /**
   * @param isWanted whether the partition is to get its new location on this disk
   */
  public Verdict judge(Catalog catalog, DiskFacts disks, int disk, boolean isWanted) {
    int location = location(catalog, disks);
    if (location == disk) {
      return location == catalog.location ? Verdict.SERVE : Verdict.ADOPT;
    }
    Copy copy = on(disk, disks).orElse(null);
    if (copy != null && copy.move == PRESERVED) {
      return Verdict.PRESERVE;
    }
    if (copy == null || location != catalog.location || location == UNKNOWN) {
      return Verdict.WAIT;
    }
    Copy serving = on(location, disks).orElse(null);
    if (catalog.isInSync() && wasPassedOver(copy, serving, catalog)) {
      return Verdict.PRESERVE;
    }
    // A location was abandoned only while other servers had the partition, or it never had data
    // here.
    boolean isReplaced =
        !catalog.isPlacedHere()
            || (catalog.isInSync() && serving != null)
            || (isWanted && location == NOWHERE);
    return isReplaced || isNoCopy(copy) ? Verdict.ERASE : Verdict.KEEP;
  }

  /** Whether a partition that has lost data has a copy from a move that the catalog never knew. */
  private static boolean wasPassedOver(Copy copy, @Nullable Copy serving, Catalog catalog) {
    long known = serving != null && serving.move > UNNUMBERED ? serving.move : catalog.lastMove;
    return catalog.entry.losses() > 0
        && serving != null
        && copy.move > UNNUMBERED
        && copy.move >= known;
  }

  private static boolean isNoCopy(Copy copy) {
    return copy.move == NO_COPY
        || (copy.move == UNNUMBERED && copy.record.isNone() && copy.units.getAsLong() == 0);
  }

  private static Optional<Copy> on(int disk, DiskFacts disks) {
    return disks.copies().stream().filter(copy -> copy.disk == disk).findAny();
  }

  /**
   * Whether the location may get its {@link #numberOfLocation} now, without hiding that another
   * disk has a newer copy.
   */
  public boolean mayNumber(Catalog catalog, DiskFacts disks) {
    boolean isOld =
        on(catalog.location, disks)
            .filter(location -> location.record.isOfUnknownAge())
            .isPresent();
    return !awaitsRecovery(catalog.entry, catalog.self)
        && location(catalog, disks) == catalog.location
        && !(isOld && mayBeOnAbsentDisk(catalog, disks));
  }

  /**
   * The move number that a location must have before it is used. It also exceeds the number of a
   * disk that was the location in a history which a recovery has discarded, since this replica is
   * rebuilt and that one becomes outdated.
   *
   * @param elsewhere the highest number at the other disks
   * @param lastMove the highest that the record has given out
   */
  public static long numberOfLocation(long own, long elsewhere, long lastMove) {
    boolean hasNeverMoved = own == UNNUMBERED && elsewhere <= UNNUMBERED && lastMove == 0;
    long highest = Math.max(UNNUMBERED, elsewhere);
    return own > highest || hasNeverMoved ? own : Math.max(lastMove, highest + 1);
  }
}
