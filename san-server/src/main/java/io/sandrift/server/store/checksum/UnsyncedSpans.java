package io.sandrift.server.store.checksum;

import io.sandrift.server.store.file.FileLayer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * Tracks the spans (2 MiB ranges) of an extent file that have changes which no sync has covered.
 * Once a sync has failed, a read there may return older data. Safe for all threads.
 *
 * <p>Reads of those spans then fail, and a resync of them waits.
 */
final class UnsyncedSpans {
  private static final int WORDS =
      (int) (FileLayer.FILE_BYTES / ChecksummedFile.SPAN_BYTES / Long.SIZE);

  private final AtomicLongArray changed = new AtomicLongArray(WORDS);

  /** What the syncs have taken that haven't succeeded. Guarded by this. */
  private final List<BitSet> syncing = new ArrayList<>(0);

  /** To be called after the change, so that a sync which takes the span covers it. */
  void add(int span) {
    if (!isChanged(span)) {
      changed.getAndUpdate(span / Long.SIZE, word -> word | 1L << span);
    }
  }

  /** Whether it has changed since the last sync began. Takes no lock. */
  boolean isChanged(int span) {
    return (changed.get(span / Long.SIZE) & 1L << span) != 0;
  }

  /** Returns what is to be passed to {@link #synced}. */
  synchronized BitSet beginSync() {
    long[] words = new long[WORDS];
    for (int i = 0; i < WORDS; i++) {
      words[i] = changed.get(i) == 0 ? 0 : changed.getAndSet(i, 0);
    }
    BitSet spans = BitSet.valueOf(words);
    syncing.add(spans);
    return spans;
  }

  synchronized void synced(BitSet spans) {
    syncing.remove(spans);
  }

  synchronized BitSet all() {
    BitSet spans = BitSet.valueOf(IntStream.range(0, WORDS).mapToLong(changed::get).toArray());
    syncing.forEach(spans::or);
    return spans;
  }

  synchronized boolean contains(int span) {
    return isChanged(span) || syncing.stream().anyMatch(spans -> spans.get(span));
  }
}
