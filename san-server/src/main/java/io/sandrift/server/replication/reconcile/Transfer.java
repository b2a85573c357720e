package io.sandrift.server.replication.reconcile;

import java.util.List;

/**
 * The bytes of a new replica on their way, and how many such transfers a server has at a time.
 *
 * @param bytes what the partition holds
 * @param isUrgent whether the partition lacks a copy until it ends
 * @param isSmall whether its steps take longer than its bytes, so that many share them
 */
record Transfer(long bytes, boolean isUrgent, boolean isSmall) {

  /** Out of a server, and again into it. */
  static final int AT_ONCE = 2;

  /** Of those that take no time, such as a new volume's. */
  static final int SMALL_AT_ONCE = 64;

  /** The same of those that aren't urgent, which leaves room for repairs. */
  static final int SMALL_MOVES_AT_ONCE = 16;

  private static final long SMALL_BYTES = 4 << 20;
  private static final long SMALL_MOVE_BYTES = 32 << 20;

  /**
   * @param rate of the volume's plan, in bytes a second, which may make few bytes take long; 0 for
   *     none
   */
  static Transfer of(long bytes, boolean isUrgent, double rate) {
    boolean isQuick = rate == 0 || bytes <= rate / SMALL_MOVES_AT_ONCE;
    return new Transfer(
        bytes, isUrgent, isUrgent ? bytes <= SMALL_BYTES : bytes <= SMALL_MOVE_BYTES && isQuick);
  }

  /** Whether it may begin at a server that takes these in. What is urgent waits for no plan. */
  boolean mayArriveBeside(List<Transfer> others) {
    if (isSmall()) {
      return others.stream().filter(Transfer::isSmall).count()
          < (isUrgent ? SMALL_AT_ONCE : SMALL_MOVES_AT_ONCE);
    }
    return others.stream()
            .filter(other -> !other.isSmall() && (other.isUrgent || !isUrgent))
            .count()
        < AT_ONCE;
  }

  /** The same at one that sends these. Plans send one at a time, which leaves room for repairs. */
  boolean mayLeaveBeside(List<Transfer> others) {
    if (isSmall()) {
      return mayArriveBeside(others);
    }
    return others.stream().filter(other -> !other.isSmall()).count() < (isUrgent ? AT_ONCE : 1);
  }
}
