package io.sandrift.volume.backup.target;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * An LRU cache of small objects of a store. An entry stays valid for as long as the store's
 * listings show the ETag or version with which it was read. Without the cache, each hourly backup
 * would read the roots of all kept backups. Safe for all threads.
 */
public final class ListedObjectCache {

  private static final long MAX_BYTES = 16 << 20;
  private static final int OVERHEAD_BYTES = 400;
  private static final long TRUSTED_NANOS = TimeUnit.MINUTES.toNanos(10);

  private record Kept(String tag, byte[] content, long seenAtNanos) {}

  private final Map<String, Kept> kept = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;

  /** The content, if a read or a list has shown its tag in the last ten minutes. */
  public synchronized Optional<byte[]> get(String name) {
    return Optional.ofNullable(kept.get(name))
        .filter(its -> System.nanoTime() - its.seenAtNanos() < TRUSTED_NANOS)
        .map(Kept::content);
  }

  public synchronized void keep(String name, String tag, byte[] content) {
    forget(name);
    kept.put(name, new Kept(tag, content, System.nanoTime()));
    bytes += OVERHEAD_BYTES + content.length;
    while (bytes > MAX_BYTES) {
      forget(kept.keySet().iterator().next());
    }
  }

  public synchronized void listed(String name, String tag) {
    Kept known = kept.get(name);
    if (known != null && known.tag().equals(tag)) {
      keep(name, tag, known.content());
    } else {
      forget(name);
    }
  }

  public synchronized void forget(String name) {
    Kept known = kept.remove(name);
    bytes -= known == null ? 0 : OVERHEAD_BYTES + known.content().length;
  }
}
