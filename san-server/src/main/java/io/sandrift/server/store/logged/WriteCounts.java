package io.sandrift.server.store.logged;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** Counts the writes that have taken each {@link WritePath}. Safe for all threads. */
public final class WriteCounts {

  private volatile Map<WritePath, LongAdder> byPath = new EnumMap<>(WritePath.class);

  public WriteCounts() {
    for (WritePath path : WritePath.values()) {
      byPath.put(path, new LongAdder());
    }
  }

  public LongAdder of(WritePath path) {
    return Objects.requireNonNull(byPath.get(path));
  }

  /** Uses another store's counters from now on. */
  public void shareWith(WriteCounts other) {
    byPath = other.byPath;
  }
}
