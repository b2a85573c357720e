package io.sandrift.server.net;

/**
 * One connection's part in the {@linkplain DataInFlight data in flight}. Confined to the
 * connection's event loop.
 *
 * <p>A connection over its share waits. One with nothing under way always gets a minimum, so that
 * every command can finish.
 */
public final class DataShare {

  /** What a connection with nothing under way may have at the least. */
  public static final int LEAST_BYTES = 64 * 1024;

  private final DataInFlight all;
  private long held;

  /** Of those held, the bytes that wait for something else to end first. */
  private long parked;

  DataShare(DataInFlight all) {
    this.all = all;
  }

  /**
   * How many of the bytes that are wanted may be in flight now; 0 when they have to wait.
   *
   * @param wanted 1 or more
   * @param uncounted what the connection has besides, and hasn't counted yet
   */
  public int room(int wanted, long uncounted) {
    if (held + uncounted + wanted <= all.left() - uncounted) {
      return wanted;
    }
    return isIdle() && uncounted == 0 ? Math.min(wanted, LEAST_BYTES) : 0;
  }

  /** Whether there is room for data that can't be split. */
  public boolean hasRoom(int wanted) {
    return held + wanted <= all.left() || isIdle();
  }

  /** Whether unsolicited data have pushed the connection over its share. */
  public boolean isOver() {
    return held > LEAST_BYTES && held > all.left();
  }

  /** How much more it may have; 0 or more. */
  public long spare() {
    return Math.max(0, all.left() - held);
  }

  /** Charges data, even without room. */
  public void take(long bytes) {
    held += bytes;
    all.add(bytes);
  }

  /** Counts them out. */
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

  /** Counts that somebody begins to wait for room. */
  public void countWait() {
    all.countWait();
  }

  private boolean isIdle() {
    return held == parked;
  }
}
