package io.sandrift.server.store;

import io.sandrift.server.store.layer.Layer;
import io.sandrift.server.store.layer.ResolvedUnit;
import io.sandrift.volume.lineage.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A size-limited cache of the resolved maps of layered units. Entries unused since the last
 * eviction round go first (CLOCK). Safe for all threads; the user of an entry holds its unit's
 * lock.
 */
final class ResolvedCache {

  private static final int MAX_VIEWS_OF_UNIT = 256;
  private static final int ENTRY_BYTES = 120;

  /**
   * Volumes are compared by identity, so a recreated volume inherits no entries from a deleted one.
   */
  private record Key(Object volume, long unit) {}

  private static final class Entry {
    final List<ResolvedUnit> views;
    final int bytes;

    /** Unguarded: a lost update costs one load. */
    boolean isUsed = true;

    Entry(List<ResolvedUnit> views) {
      int sum = ENTRY_BYTES;
      for (ResolvedUnit view : views) {
        sum += view.heapBytes();
      }
      this.views = List.copyOf(views);
      this.bytes = sum;
    }
  }

  private final long maxBytes;
  private final Map<Key, Entry> entries = new ConcurrentHashMap<>();
  private final AtomicLong bytes = new AtomicLong();

  /** Guarded by this. */
  private Iterator<Map.Entry<Key, Entry>> hand = Collections.emptyIterator();

  ResolvedCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  @Nullable ResolvedUnit get(Object volume, long unit, View view) {
    Entry entry = entries.get(new Key(volume, unit));
    for (int i = 0; entry != null && i < entry.views.size(); i++) {
      if (entry.views.get(i).isOf(view)) {
        entry.isUsed = true;
        return entry.views.get(i);
      }
    }
    return null;
  }

  /**
   * @param written the layers that have just changed; other views of them are forgotten
   */
  void put(Object volume, long unit, ResolvedUnit resolved, List<Layer> written) {
    entries.compute(
        new Key(volume, unit),
        (key, old) -> {
          List<ResolvedUnit> views = new ArrayList<>(2);
          views.add(resolved);
          for (ResolvedUnit other : old == null ? List.<ResolvedUnit>of() : old.views) {
            if (!other.isOf(resolved.view())
                && views.size() < MAX_VIEWS_OF_UNIT
                && written.stream().noneMatch(layer -> layer.key().isIn(other.view()))) {
              views.add(other);
            }
          }
          Entry entry = new Entry(views);
          bytes.addAndGet(entry.bytes - (old == null ? 0L : old.bytes));
          return entry;
        });
    if (bytes.get() > maxBytes) {
      evict();
    }
  }

  void forget(Object volume, long unit) {
    Entry entry = entries.remove(new Key(volume, unit));
    if (entry != null) {
      bytes.addAndGet(-entry.bytes);
    }
  }

  private synchronized void evict() {
    // Only a few entries get a second chance each time, since a request waits for this.
    int toSpare = 64;
    while (bytes.get() > maxBytes) {
      if (!hand.hasNext()) {
        hand = entries.entrySet().iterator();
        if (!hand.hasNext()) {
          return;
        }
      }
      Map.Entry<Key, Entry> next = hand.next();
      if (next.getValue().isUsed && toSpare > 0) {
        next.getValue().isUsed = false;
        toSpare--;
      } else {
        forget(next.getKey().volume, next.getKey().unit);
      }
    }
  }
}
