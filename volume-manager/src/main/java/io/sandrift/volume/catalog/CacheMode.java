package io.sandrift.volume.catalog;

import java.util.Locale;

/** Whether a volume may acknowledge a write before it is durable. */
public enum CacheMode {
  /** Write-through for hosts that are known not to flush, and write-back for all others. */
  AUTO,
  /** A write is durable once it is acknowledged. */
  WRITE_THROUGH,
  /** A write is durable after the host's next flush. */
  WRITE_BACK;

  /** The property's name in JSON. */
  public static final String FIELD = "cacheMode";

  public static CacheMode of(LiveProperties volume) {
    return of(volume.cacheMode());
  }

  /** The mode with this {@link #word}. */
  public static CacheMode of(String word) {
    return valueOf(word.toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  /** The mode's name as users, the API and the catalog spell it. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * @param isFlushing false for a host that never flushes, because it assumes that every
   *     acknowledged write is durable
   */
  public boolean writesThrough(boolean isFlushing) {
    return this == WRITE_THROUGH || (this == AUTO && !isFlushing);
  }
}
