package io.sandrift.server.store.cache;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A cache with a heap limit, which the stores of all disks share for their extent maps. Any value
 * may be evicted at any time; those that weren't used since the last sweep go first (the CLOCK
 * algorithm). Safe for all threads. A lookup takes no lock and allocates nothing.
 */
public final class StoreCache {

  /** The heap that the caches of all disks may take together. */
  public static final long BUDGET_BYTES = Runtime.getRuntime().maxMemory() / 4;

  /** The part of it for checksums, which are cheap to read, and would drive the maps out. */
  public static final long CHECKSUM_BYTES = Math.min(BUDGET_BYTES / 8, 64L << 20);

  public static final StoreCache SHARED = new StoreCache(BUDGET_BYTES - CHECKSUM_BYTES);

  private static final int SHARD_BITS = 5;
  private static final int ENTRY_BYTES = 48;
  private static final int BYTES_PER_BUCKET = 256;

  /** Only so many entries get a second chance at a time, since a request waits for that. */
  private static final int MAX_SPARED = 64;

  private static final class Entry {
    final long section;
    final long key;
    volatile Object value;

    /** A removed entry keeps it, so that a lookup which has reached the entry can continue. */
    volatile @Nullable Entry next;

    int bytes;

    /** Unguarded: a lost update costs one load. */
    boolean isUsed;

    Entry(long section, long key, Object value, @Nullable Entry next) {
      this.section = section;
      this.key = key;
      this.value = value;
      this.next = next;
    }
  }

  /** One user's values. Those of a section that nobody uses any more give way to others. */
  public final class Section<V> {
    private final long id = sections.incrementAndGet();

    private Section() {}

    @SuppressWarnings("unchecked")
    public @Nullable V get(long key) {
      long hash = hash(id, key);
      Entry entry = shardOf(hash).find(hash, id, key);
      if (entry == null) {
        return null;
      }
      if (!entry.isUsed) {
        entry.isUsed = true;
      }
      return (V) entry.value;
    }

    /**
     * @param bytes the heap that the value takes
     */
    public void put(long key, V value, int bytes) {
      shardOf(hash(id, key)).put(id, key, value, ENTRY_BYTES + bytes);
    }

    public void remove(long key) {
      shardOf(hash(id, key)).remove(id, key);
    }
  }

  /** A hash table with its share of the limit. Changed under its lock. */
  private static final class Shard {
    private final AtomicReferenceArray<@Nullable Entry> buckets;
    private final int mask;
    private final long maxBytes;
    private volatile long bytes;
    private int hand;

    Shard(long limit) {
      int count = Integer.highestOneBit((int) Math.max(1, limit / BYTES_PER_BUCKET));
      this.buckets = new AtomicReferenceArray<>(count);
      this.mask = count - 1;
      this.maxBytes = Math.max(0, limit - (long) count * Integer.BYTES);
    }

    @Nullable Entry find(long hash, long section, long key) {
      Entry entry = buckets.get((int) hash & mask);
      while (entry != null && (entry.key != key || entry.section != section)) {
        entry = entry.next;
      }
      return entry;
    }

    synchronized void put(long section, long key, Object value, int size) {
      long hash = hash(section, key);
      Entry entry = find(hash, section, key);
      if (entry == null) {
        entry = new Entry(section, key, value, buckets.get((int) hash & mask));
        buckets.set((int) hash & mask, entry);
      }
      entry.value = value;
      bytes += size - entry.bytes;
      entry.bytes = size;
      evict();
    }

    synchronized void remove(long section, long key) {
      long hash = hash(section, key);
      Entry entry = find(hash, section, key);
      if (entry != null) {
        unlink((int) hash & mask, entry);
      }
    }

    private synchronized void evict() {
      int toSpare = MAX_SPARED;
      for (; bytes > maxBytes; hand = (hand + 1) & mask) {
        for (Entry entry = buckets.get(hand); entry != null; entry = entry.next) {
          if (entry.isUsed && toSpare > 0) {
            entry.isUsed = false;
            toSpare--;
          } else {
            unlink(hand, entry);
          }
        }
      }
    }

    private synchronized void unlink(int bucket, Entry entry) {
      if (!buckets.compareAndSet(bucket, entry, entry.next)) {
        for (Entry before = buckets.get(bucket); before != null; before = before.next) {
          if (entry.equals(before.next)) {
            before.next = entry.next;
          }
        }
      }
      bytes -= entry.bytes;
    }
  }

  private final Shard[] shards = new Shard[1 << SHARD_BITS];
  private final AtomicLong sections = new AtomicLong();

  public StoreCache(long maxBytes) {
    Arrays.setAll(shards, i -> new Shard(maxBytes >> SHARD_BITS));
  }

  public <V> Section<V> section() {
    return new Section<>();
  }

  /** The heap that the entries take now. */
  public long bytes() {
    return Arrays.stream(shards).mapToLong(shard -> shard.bytes).sum();
  }

  private Shard shardOf(long hash) {
    return shards[(int) (hash >>> (Long.SIZE - SHARD_BITS))];
  }

  private static long hash(long section, long key) {
    long mixed = (section * 0x9E3779B97F4A7C15L + key) * 0xD6E8FEB86659FD93L;
    return mixed ^ (mixed >>> 32);
  }
}
