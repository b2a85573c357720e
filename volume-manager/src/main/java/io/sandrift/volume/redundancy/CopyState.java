package io.sandrift.volume.redundancy;

import java.util.Locale;

/**
 * The state of one server's replica of a partition, such as in sync or stale. The constants are
 * ordered from best to worst.
 */
public enum CopyState {
  /** The copy has every acknowledged write. */
  IN_SYNC,
  /** The copy has every flushed write, but its server lost power, or its disk failed a sync. */
  UNSURE,
  /** The copy has the writes up to the time when it fell out of sync. */
  STALE,
  /** The server has no data, or an incomplete first copy. */
  EMPTY,
  /** The server answers, but its disk has failed, or it can't open the volume. */
  FAILED,
  /** The server doesn't answer. */
  AWAY;

  /** The state's name in the API. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
