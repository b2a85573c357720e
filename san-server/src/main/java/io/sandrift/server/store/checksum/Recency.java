package io.sandrift.server.store.checksum;

/** What the record of changes proves about a block of a copy that is out of sync. Best first. */
public enum Recency {
  /** Neither copy has changed the block since they were equal. */
  SAME,
  /** It has the last acknowledged write, or one that was under way. */
  ACKNOWLEDGED,
  /** It has the last flushed write, or a later one. */
  FLUSHED,
  /** It may be outdated. */
  UNKNOWN;

  boolean isAtLeast(Recency other) {
    return compareTo(other) <= 0;
  }
}
