package io.sandrift.server.store.checksum;

/**
 * How up to date a block of an out-of-sync replica is, as far as the record of changes proves it. A
 * repair uses this to decide whether it may take that block. The best value comes first.
 */
public enum Recency {
  /** Neither copy has changed the block since they were equal. */
  SAME,
  /** It has the last acknowledged write, or one that was in progress. */
  ACKNOWLEDGED,
  /** It has the last flushed write, or a later one. */
  FLUSHED,
  /** It may be outdated. */
  UNKNOWN;

  boolean isAtLeast(Recency other) {
    return compareTo(other) <= 0;
  }
}
