package io.sandrift.server.replication.reconcile;

import io.sandrift.volume.space.CopySize;
import io.sandrift.volume.space.SpaceAdmission;
import java.util.List;

/**
 * Describes the copying of one new replica, and decides whether it may run beside other transfers.
 *
 * @param bytes the partition's size
 * @param isUrgent whether the partition lacks a replica until the transfer ends
 * @param isSmall whether the protocol steps take longer than the copying, so that many transfers
 *     should run together
 * @param terms how full the destination may get; {@code BALANCE} asks for one with ample free space
 * @param fullBytes see {@link CopySize}
 */
record Transfer(
    long bytes, boolean isUrgent, boolean isSmall, SpaceAdmission terms, long fullBytes) {

  /** The limit on a disk's outgoing repairs, and separately on its incoming ones. */
  static final int MAX_CONCURRENT = 2;

  /** The limit on small transfers, such as a new volume's. */
  static final int MAX_CONCURRENT_SMALL = 128;

  /** The limit on small transfers that aren't urgent, which leaves capacity for repairs. */
  static final int MAX_CONCURRENT_SMALL_MOVES = 16;

  private static final long SMALL_BYTES = 4 << 20;
  private static final long SMALL_MOVE_BYTES = 32 << 20;

  /**
   * @param rate of the volume's plan, in bytes a second, which may make few bytes take long; 0 for
   *     none
   */
  static Transfer of(CopySize size, boolean isUrgent, SpaceAdmission terms, double rate) {
    long bytes = size.bytes();
    boolean isQuick = rate == 0 || bytes <= rate / MAX_CONCURRENT_SMALL_MOVES;
    return new Transfer(
        bytes,
        isUrgent,
        isUrgent ? bytes <= SMALL_BYTES : bytes <= SMALL_MOVE_BYTES && isQuick,
        terms,
        size.fullBytes());
  }

  CopySize size() {
    return new CopySize(bytes, fullBytes);
  }

  /**
   * Whether this transfer may begin at a server that is receiving these. Urgent transfers don't
   * wait for plans.
   *
   * @param disks how many of its disks take copies
   */
  boolean mayArriveBeside(List<Transfer> others, int disks) {
    if (isSmall()) {
      return isOneOfFewSmall(others);
    }
    return others.stream()
            .filter(other -> !other.isSmall() && (other.isUrgent || !isUrgent))
            .count()
        < MAX_CONCURRENT * (isUrgent ? Math.max(1L, disks) : 1);
  }

  /**
   * Whether this transfer may begin at a server that is sending these. Plans send one at a time,
   * which leaves capacity for repairs.
   *
   * @param ofItsDisk those of them that are read from the same disk
   */
  boolean mayLeaveBeside(List<Transfer> others, List<Transfer> ofItsDisk) {
    if (isSmall()) {
      return isOneOfFewSmall(others);
    }
    return isUrgent
        ? ofItsDisk.stream().filter(other -> !other.isSmall()).count() < MAX_CONCURRENT
        : others.stream().allMatch(Transfer::isSmall);
  }

  private boolean isOneOfFewSmall(List<Transfer> others) {
    return others.stream().filter(Transfer::isSmall).count()
        < (isUrgent ? MAX_CONCURRENT_SMALL : MAX_CONCURRENT_SMALL_MOVES);
  }
}
