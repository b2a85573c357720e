package io.sandrift.server.replication.protocol;

/**
 * How far the resync over a {@link SecondaryLink} has come. A member of the in-sync set takes the
 * same steps after a takeover, and copies only the ranges of unfinished writes.
 *
 * <pre>
 *   OPENING ──link accepted──▶ COPYING ──all copied──▶ COMPLETING ──confirmed──▶ COMPLETE
 * </pre>
 *
 * <p>The step is independent of the {@link LinkMembership}: a late answer may still advance a link
 * that is lost or closed.
 */
enum ResyncStep {
  /** The link isn't accepted yet. */
  OPENING,

  /** The replica gets every write, and the grains that differ. */
  COPYING,

  /** The replica is complete, and is being flushed. */
  COMPLETING,

  /** The replica has confirmed that it is complete. It may be added to the in-sync set. */
  COMPLETE;

  boolean mayBecome(ResyncStep next) {
    return switch (this) {
      case OPENING -> next == COPYING;
      case COPYING -> next == COMPLETING;
      case COMPLETING -> next == COMPLETE;
      case COMPLETE -> false;
    };
  }

  boolean hasReached(ResyncStep other) {
    return compareTo(other) >= 0;
  }
}
