package io.sandrift.server.distribution;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Creates maps that drop their oldest entry when full, so that remote requests can't exhaust this
 * server's memory.
 */
public final class BoundedMaps {

  static final int MAX_ENTRIES = 20_000;

  private BoundedMaps() {}

  /** Returns a map with string keys, large enough for entries per session. */
  static <V> Map<String, V> map() {
    return map(MAX_ENTRIES);
  }

  /**
   * Returns a map that drops its eldest entry when it is full.
   *
   * @param maxEntries the maximum number of entries
   */
  public static <K, V> Map<K, V> map(int maxEntries) {
    return new LinkedHashMap<>() {
      @Override
      protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
        return size() > maxEntries;
      }
    };
  }
}
