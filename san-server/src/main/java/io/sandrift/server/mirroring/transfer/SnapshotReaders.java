package io.sandrift.server.mirroring.transfer;

import io.sandrift.server.hosting.VolumeIo;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the snapshots open that another site is reading, since a login for each request would cost
 * more than its data. Safe for all threads.
 */
final class SnapshotReaders implements AutoCloseable {

  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(5);

  /** One open snapshot. Guarded by itself. */
  private static final class Reader {
    @Nullable VolumeIo disk;
    int users;
    long usedAtNanos;
    boolean isRetired;
  }

  private final Map<Object, Reader> readers = new ConcurrentHashMap<>();

  /**
   * Uses the snapshot that has this key. After a failure, the next call logs in anew.
   *
   * @param opener may block
   */
  <T> T with(Object key, Supplier<VolumeIo> opener, Function<VolumeIo, T> use) {
    Reader reader = acquire(key);
    boolean hasFailed = true;
    try {
      VolumeIo disk;
      synchronized (reader) {
        if (reader.disk == null) {
          reader.disk = opener.get();
        }
        disk = reader.disk;
      }
      T result = use.apply(disk);
      hasFailed = false;
      return result;
    } finally {
      synchronized (reader) {
        reader.users--;
        reader.usedAtNanos = System.nanoTime();
        if (hasFailed || reader.isRetired) {
          retire(key, reader);
        }
      }
    }
  }

  private Reader acquire(Object key) {
    while (true) {
      Reader reader = readers.computeIfAbsent(key, absent -> new Reader());
      synchronized (reader) {
        if (!reader.isRetired) {
          reader.users++;
          return reader;
        }
      }
    }
  }

  private void retire(Object key, Reader reader) {
    reader.isRetired = true;
    readers.remove(key, reader);
    if (reader.users == 0 && reader.disk != null) {
      reader.disk.close();
      reader.disk = null;
    }
  }

  /** May wait for a snapshot that is being opened. */
  void closeIdle() {
    closeIf(
        reader ->
            reader.users == 0 && System.nanoTime() - reader.usedAtNanos > IDLE_TIMEOUT.toNanos());
  }

  boolean isEmpty() {
    return readers.isEmpty();
  }

  private void closeIf(Predicate<Reader> test) {
    readers.forEach(
        (key, reader) -> {
          synchronized (reader) {
            if (test.test(reader)) {
              retire(key, reader);
            }
          }
        });
  }

  @Override
  public void close() {
    closeIf(any -> true);
  }
}
