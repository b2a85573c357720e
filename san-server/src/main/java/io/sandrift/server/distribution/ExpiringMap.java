package io.sandrift.server.distribution;

import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bounded map whose entries expire, and can be looked up by key or by group. The cost of a call
 * doesn't grow with the number of entries. When the map is full, the oldest entry is dropped. Not
 * thread-safe.
 */
final class ExpiringMap<V> {

  private record Entry<V>(String key, String group, V value, Instant expires) {}

  private final InstantSource clock;
  private final Map<String, Entry<V>> entries = new LinkedHashMap<>();
  private final Map<String, Map<String, Entry<V>>> groups = new HashMap<>();

  ExpiringMap(InstantSource clock) {
    this.clock = clock;
  }

  /** For values that are only looked up by key. */
  void put(String key, V value, Instant expires) {
    put(key, "", value, expires);
  }

  void put(String key, String group, V value, Instant expires) {
    remove(key);
    dropOldest();
    Entry<V> entry = new Entry<>(key, group, value, expires);
    entries.put(key, entry);
    groups.computeIfAbsent(group, any -> new LinkedHashMap<>()).put(key, entry);
  }

  /** Changes a value, and keeps its group and its expiry. */
  void replace(String key, V value) {
    Entry<V> entry = entries.get(key);
    if (entry != null) {
      put(key, entry.group(), value, entry.expires());
    }
  }

  @Nullable V get(String key) {
    Entry<V> entry = entries.get(key);
    return entry != null && isValid(entry) ? entry.value() : null;
  }

  boolean contains(String key) {
    return get(key) != null;
  }

  /** Oldest first. */
  Stream<V> inGroup(String group) {
    return groups.getOrDefault(group, Map.of()).values().stream()
        .filter(this::isValid)
        .map(Entry::value);
  }

  /** Returns the value unless it had expired. */
  @Nullable V remove(String key) {
    Entry<V> entry = entries.remove(key);
    if (entry == null) {
      return null;
    }
    groups.computeIfPresent(
        entry.group(),
        (group, members) -> {
          members.remove(key);
          return members.isEmpty() ? null : members;
        });
    return isValid(entry) ? entry.value() : null;
  }

  private void dropOldest() {
    while (!entries.isEmpty()) {
      Entry<V> oldest = entries.values().iterator().next();
      if (entries.size() < BoundedMaps.MAX_ENTRIES && isValid(oldest)) {
        return;
      }
      remove(oldest.key());
    }
  }

  private boolean isValid(Entry<V> entry) {
    return !entry.expires().isBefore(clock.instant());
  }
}
