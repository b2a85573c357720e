package io.sandrift.server.store.logged;

import io.sandrift.server.block.BlockRequest;

/**
 * The ways in which a write can be carried out on one disk: through the page cache, through the
 * write-ahead log, or with a sync. Each constant names a path and the reason for choosing it, and
 * only {@link #choose} makes that decision. One input is whether the write's resync marks, which
 * note the ranges that a resync of the replicas must compare, are durable yet.
 *
 * <ul>
 *   <li>A <em>cached</em> write goes to the page cache, once its resync marks are durable.
 *   <li>A <em>logged</em> write waits for its record in the write log, and for nothing else.
 *   <li>A <em>synced</em> write is cached, and then all its copies sync at once.
 *   <li>A <em>flushed</em> write is cached, and its sender flushes. Such writes share their syncs.
 * </ul>
 *
 * <p>See docs/decisions/0020-a-write-log-on-each-disk.md.
 */
public enum WritePath {
  /** It has no marks to wait for. */
  CACHED_SMALL,
  CACHED_LARGE,
  CACHED_NO_LOG,
  /** Its record is one wait, whereas its marks may be several. */
  LOGGED_UNMARKED,
  LOGGED_DURABLE,
  /** Writing it twice would halve the rate. */
  SYNCED_LARGE,
  SYNCED_NO_LOG,
  /** It waits only for its own sync, so the log would just add an access. */
  SYNCED_OVERWRITE,
  FLUSHED_LARGE,
  FLUSHED_NO_LOG,
  FLUSHED_OVERWRITE;

  // The facts of a write and its disk. They are bits, so that a write allocates nothing for them.

  /** The host waits until the write is durable. */
  public static final int DURABLE = 1;

  /** The primary asks, and can have all copies sync. */
  public static final int MAY_SYNC = 1 << 1;

  /** It is longer than {@link BlockRequest#MAX_LOGGED_BYTES}, or an unmap. */
  public static final int LARGE = 1 << 2;

  /** Its marks aren't durable yet. A durable write counts as marked only if it is an overwrite. */
  public static final int UNMARKED = 1 << 3;

  /** The disk has no write log, or that has refused the record. */
  public static final int NO_LOG = 1 << 4;

  /** Other writes wait for syncs of this disk. */
  public static final int DISK_SYNCS = 1 << 5;

  /** See {@link StoreLog#isIopsLimited}. */
  public static final int DISK_IS_IOPS_LIMITED = 1 << 6;

  /**
   * Chooses the path for a bitwise OR of the facts. Only trying tells {@link #UNMARKED} and a
   * refusal of the log. So a caller leaves those out at first, and asks again if the path has
   * failed for one of them.
   */
  public static WritePath choose(int facts) {
    boolean isLarge = has(facts, LARGE);
    boolean hasLog = !has(facts, NO_LOG);
    boolean isMarked = !has(facts, UNMARKED);
    if (!has(facts, DURABLE)) {
      if (isLarge) {
        return CACHED_LARGE;
      } else if (isMarked) {
        return CACHED_SMALL;
      }
      return hasLog ? LOGGED_UNMARKED : CACHED_NO_LOG;
    }
    if (isLarge) {
      return has(facts, MAY_SYNC) ? SYNCED_LARGE : FLUSHED_LARGE;
    }
    boolean syncsAlone = has(facts, MAY_SYNC) && !has(facts, DISK_SYNCS);
    if (!hasLog) {
      return syncsAlone ? SYNCED_NO_LOG : FLUSHED_NO_LOG;
    }
    if (isMarked && has(facts, DISK_IS_IOPS_LIMITED) && (syncsAlone || has(facts, DISK_SYNCS))) {
      return syncsAlone ? SYNCED_OVERWRITE : FLUSHED_OVERWRITE;
    }
    return LOGGED_DURABLE;
  }

  private static boolean has(int facts, int fact) {
    return (facts & fact) != 0;
  }

  /** {@link #LARGE}, or no fact. */
  public static int ofLength(long bytes) {
    return bytes > BlockRequest.MAX_LOGGED_BYTES ? LARGE : 0;
  }

  public boolean isLogged() {
    return this == LOGGED_UNMARKED || this == LOGGED_DURABLE;
  }

  public boolean isSynced() {
    return this == SYNCED_LARGE || this == SYNCED_NO_LOG || this == SYNCED_OVERWRITE;
  }

  /** Whether it was chosen because the write's marks are durable. */
  public boolean reliesOnMarks() {
    return this == CACHED_SMALL || this == SYNCED_OVERWRITE || this == FLUSHED_OVERWRITE;
  }
}
