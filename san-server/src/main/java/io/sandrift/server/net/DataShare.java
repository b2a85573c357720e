package io.sandrift.server.net;

/**
 * Tracks how much one connection holds of the server's memory budget for {@linkplain DataInFlight
 * data in flight}, and decides whether it may take more. Confined to the connection's event loop.
 *
 * <p>A connection over its share waits. A connection with nothing in flight always gets a minimum,
 * so that every command can finish.
 */
public final class DataShare {

  /** The minimum for a connection with nothing in flight. */
  public static final int MIN_BYTES = 64 * 1024;

  private final DataInFlight all;
  private long held;

  /** The held bytes that wait for another task to end. */
  private long parked;

  DataShare(DataInFlight all) {
    this.all = all;
  }

  /**
   * Returns how many of the wanted bytes may be in flight now; 0 if they have to wait.
   *
   * @param wanted 1 or more
   * @param uncounted further bytes that the connection holds, and hasn't charged yet
   */
  public int allowance(int wanted, long uncounted) {
    if (held + uncounted + wanted <= all.left() - uncounted) {
      return wanted;
    }
    return isIdle() && uncounted == 0 ? Math.min(wanted, MIN_BYTES) : 0;
  }

  /** Whether the budget allows data that can't be split. */
  public boolean allows(int wanted) {
    return held + wanted <= all.left() || isIdle();
  }

  /** Whether unsolicited data have pushed the connection over its share. */
  public boolean isOver() {
    return held > MIN_BYTES && held > all.left();
  }

  /** How many more bytes the connection may hold; 0 or more. */
  public long spare() {
    return Math.max(0, all.left() - held);
  }

  /** Charges data, even beyond the share. */
  public void take(long bytes) {
    held += bytes;
    all.add(bytes);
  }

  /** Refunds charged data. */
  public void giveBack(long bytes) {
    held -= bytes;
    all.add(-bytes);
  }

  /** Charges data that wait for another task to end. */
  public void park(long bytes) {
    parked += bytes;
    take(bytes);
  }

  /** Refunds parked data. The caller charges them again if it still holds them. */
  public void unpark(long bytes) {
    parked -= bytes;
    giveBack(bytes);
  }

  /** Counts the start of a wait for memory. */
  public void countWait() {
    all.countWait();
  }

  private boolean isIdle() {
    return held == parked;
  }
}
