package io.sandrift.server.store.file;

import io.sandrift.server.store.checksum.ChecksummedFileOpener;
import io.sandrift.server.store.slot.Writeback;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/**
 * An in-memory file layer that simulates power cuts. What was written after a file's last sync is
 * then lost, except for a random subset of its pages, which the kernel happened to have written
 * back. On request it also fills up, fails or responds slowly, but only for extent files, and not
 * for the small file that records what was synced.
 */
public final class VolatileFiles implements FileLayer {

  public static final int PAGE = 4096;

  /**
   * The bytes of one file, by page: what a sync has made durable, and what the page cache holds.
   */
  private static final class Content {
    final TreeMap<Long, byte[]> durable = new TreeMap<>();
    final TreeMap<Long, byte[]> cached = new TreeMap<>();
    long durableSize;
    long size;
  }

  private final Map<Path, Content> files = new HashMap<>();

  /** How large the disk is, in pages. */
  private long diskPages = Long.MAX_VALUE;

  private long writtenBytes;
  private int boots;
  private String mountId = "first";
  private boolean hasHoles = true;
  private volatile long readNanos;
  private volatile CompletableFuture<Void> diskAnswers = CompletableFuture.completedFuture(null);
  private volatile long writeNanos;

  /** Why nothing can be written, and nothing be read; null if it can. */
  private String writeFailure;

  private String readFailure;
  private int failingWrites;
  private long unreadablePage = -1;
  private boolean syncFails;
  private boolean hasWriteFailure;
  private volatile SyncHook syncHook = () -> {};

  /** Opens files as a store does that has lost nothing. */
  public static ChecksummedFileOpener checked(FileLayer layer) {
    return new ChecksummedFileOpener(layer, false, () -> true, () -> true);
  }

  /** One that no thread runs. */
  public static Writeback idleWriteback() {
    return new Writeback(Duration.ofSeconds(1), failure -> {});
  }

  /** From now on there is room for so much more; holes make more of it. */
  public synchronized void setUsableBytes(long bytes) {
    diskPages = (bytes + usedBytes()) / PAGE;
  }

  /** What the files take of the disk. */
  public synchronized long usedBytes() {
    return files.entrySet().stream()
            .filter(file -> isExtents(file.getKey()))
            .mapToLong(file -> file.getValue().cached.size())
            .sum()
        * PAGE;
  }

  /** The first byte of each page of extents that a power cut could change. */
  public synchronized Set<Integer> unsyncedValues() {
    Set<Integer> values = new TreeSet<>();
    files.forEach(
        (path, content) ->
            content.cached.forEach(
                (page, bytes) -> {
                  if (path.getFileName().toString().matches("extents-\\d+k-\\d+")
                      && !Arrays.equals(bytes, content.durable.get(page))) {
                    values.add((int) bytes[0]);
                  }
                }));
    return values;
  }

  /** What was written so far, zeros as well, and holes not. */
  public synchronized long writtenBytes() {
    return writtenBytes;
  }

  /** From now on this is a file system that can't make holes, or can again. */
  public synchronized void setHoles(boolean can) {
    hasHoles = can;
  }

  /** From now on, writing fails as on a full disk, or does so no longer. */
  public synchronized void setFull(boolean full) {
    writeFailure = full ? "No space left on device" : null;
  }

  /** From now on, writing and reading fail with these words, or succeed if there are none. */
  public synchronized void setFailures(String writing, String reading) {
    writeFailure = writing;
    readFailure = reading;
  }

  /** Has reads of this page of extents fail, until it is written. */
  public synchronized void makeUnreadable(long page) {
    unreadablePage = page;
  }

  /** Has the next writes of extents fail. */
  public synchronized void failWrites(int count) {
    failingWrites = count;
  }

  /** From now on nothing is cached, and reads wait until the disk answers. */
  public void evictUntil(CompletableFuture<Void> answers) {
    diskAnswers = answers;
  }

  /** Whether a read waits for that. */
  public boolean isDiskAwaited() {
    return diskAnswers.getNumberOfDependents() > 0;
  }

  /** From now on every read takes at least so long. */
  public void setReadTime(Duration time) {
    readNanos = time.toNanos();
  }

  /** From now on every write takes at least so long. */
  public void setWriteTime(Duration time) {
    writeNanos = time.toNanos();
  }

  private static void take(long nanos) {
    long end = System.nanoTime() + nanos;
    for (long left = nanos; left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }

  /** What happens at the beginning of a sync. */
  public interface SyncHook {
    void run() throws IOException;
  }

  /** From now on this runs at the beginning of each sync; if it throws, then nothing is synced. */
  public void setSyncHook(SyncHook hook) {
    syncHook = hook;
  }

  @Override
  public synchronized boolean takeWriteFailure(Path file) {
    boolean had = hasWriteFailure;
    hasWriteFailure = false;
    return had;
  }

  public synchronized void setSyncFails(boolean fails) {
    syncFails = fails;
  }

  private Map<Path, Content> frozen;

  /**
   * Keeps the state of this moment: what the old store does from now on, such as its orderly end,
   * is not to count.
   */
  public synchronized void freeze() {
    frozen = new HashMap<>();
    files.forEach((path, content) -> frozen.put(path, copyOf(content)));
  }

  /** Goes back to the frozen state, under the new directory's name. */
  public synchronized void thaw(Path oldDirectory, Path newDirectory) {
    files.clear();
    frozen.forEach(
        (path, content) -> files.put(newDirectory.resolve(oldDirectory.relativize(path)), content));
  }

  private static Content copyOf(Content content) {
    Content copy = new Content();
    content.durable.forEach((page, bytes) -> copy.durable.put(page, bytes.clone()));
    content.cached.forEach((page, bytes) -> copy.cached.put(page, bytes.clone()));
    copy.durableSize = content.durableSize;
    copy.size = content.size;
    return copy;
  }

  /** Loses what was not synced, written pages and holes alike, but for some of it. */
  public synchronized void cutPower(Random random) {
    boots++;
    for (Content content : files.values()) {
      content.durable.keySet().removeIf(page -> isHole(content, page) && random.nextBoolean());
      for (Map.Entry<Long, byte[]> page : content.cached.entrySet()) {
        if (random.nextBoolean()) {
          content.durable.put(page.getKey(), page.getValue().clone());
          content.durableSize =
              Math.max(content.durableSize, Math.min(content.size, (page.getKey() + 1) * PAGE));
        }
      }
      content.cached.clear();
      content.durable.forEach((page, bytes) -> content.cached.put(page, bytes.clone()));
      content.cached.tailMap(pages(content.durableSize)).clear();
      content.size = content.durableSize;
    }
  }

  private static boolean isHole(Content content, long page) {
    return page < pages(content.size) && !content.cached.containsKey(page);
  }

  private static boolean isExtents(Path path) {
    return String.valueOf(path.getFileName()).startsWith("extents-");
  }

  private static long pages(long size) {
    return (size + PAGE - 1) / PAGE;
  }

  @Override
  public synchronized ExtentFile open(Path path) {
    Content content = files.computeIfAbsent(path, missing -> new Content());
    return new File(content, isExtents(path));
  }

  @Override
  public synchronized String bootId() {
    return "boot-" + boots;
  }

  @Override
  public synchronized String mountId(Path directory) {
    return mountId;
  }

  /** Sets what the file system's mount is known by from now on; empty for unknown. */
  public synchronized void mountAs(String id) {
    mountId = id;
  }

  @Override
  public synchronized long length(Path path) {
    Content content = files.get(path);
    return content == null ? -1 : content.size;
  }

  @Override
  public synchronized long usableBytes(Path directory) {
    return diskPages == Long.MAX_VALUE ? diskPages : diskPages * PAGE - usedBytes();
  }

  private final class File implements ExtentFile {

    private final Content content;
    private final boolean isExtents;

    File(Content content, boolean isExtents) {
      this.content = content;
      this.isExtents = isExtents;
    }

    @Override
    public boolean readCached(ByteBuffer destination, long position) throws IOException {
      return diskAnswers.isDone() && ExtentFile.super.readCached(destination, position);
    }

    @Override
    public void read(ByteBuffer destination, long position) throws IOException {
      if (isExtents) {
        diskAnswers.join();
      }
      take(isExtents ? readNanos : 0);
      synchronized (VolatileFiles.this) {
        if (readFailure != null && isExtents) {
          throw new IOException(readFailure);
        }
        long at = position;
        while (destination.hasRemaining()) {
          int within = (int) (at % PAGE);
          int length = Math.min(PAGE - within, destination.remaining());
          if (isExtents && at / PAGE == unreadablePage) {
            throw new IOException("Input/output error");
          }
          byte[] page = content.cached.get(at / PAGE);
          if (page == null || at >= content.size) {
            destination.put(new byte[length]);
          } else {
            destination.put(page, within, length);
          }
          at += length;
        }
      }
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      take(isExtents ? writeNanos : 0);
      synchronized (VolatileFiles.this) {
        if (isExtents && failingWrites > 0) {
          failingWrites--;
          throw new IOException("Input/output error");
        }
        if (writeFailure != null && isExtents) {
          throw new IOException(writeFailure);
        }
        writtenBytes += isExtents ? source.remaining() : 0;
        long at = position;
        while (source.hasRemaining()) {
          int within = (int) (at % PAGE);
          int length = Math.min(PAGE - within, source.remaining());
          byte[] page = content.cached.computeIfAbsent(at / PAGE, missing -> new byte[PAGE]);
          source.get(page, within, length);
          unreadablePage = isExtents && at / PAGE == unreadablePage ? -1 : unreadablePage;
          at += length;
        }
        content.size = Math.max(content.size, at);
      }
    }

    @Override
    public boolean punch(long position, long length) {
      synchronized (VolatileFiles.this) {
        if (!hasHoles) {
          return false;
        }
        long end = Math.min(position + length, content.size);
        for (long at = position; at < end; at += PAGE - at % PAGE) {
          int within = (int) (at % PAGE);
          int part = (int) Math.min(PAGE - within, end - at);
          byte[] page = content.cached.get(at / PAGE);
          if (part == PAGE) {
            content.cached.remove(at / PAGE);
          } else if (page != null) {
            Arrays.fill(page, within, within + part, (byte) 0);
          }
        }
        return true;
      }
    }

    @Override
    public boolean isHole(long position, long length) {
      synchronized (VolatileFiles.this) {
        return hasHoles
            ? content.cached.subMap(position / PAGE, pages(position + length)).isEmpty()
            : position >= content.size;
      }
    }

    @Override
    public long nextData(long position) throws IOException {
      synchronized (VolatileFiles.this) {
        if (!hasHoles) {
          return ExtentFile.super.nextData(position);
        }
        Long page = content.cached.ceilingKey(pages(position));
        return page == null ? -1 : page * PAGE;
      }
    }

    @Override
    public long nextHole(long position) {
      synchronized (VolatileFiles.this) {
        long page = position / PAGE;
        while (content.cached.containsKey(page)) {
          page++;
        }
        return hasHoles ? page * PAGE : content.size;
      }
    }

    @Override
    public boolean isSolid(long position, long length) {
      synchronized (VolatileFiles.this) {
        return hasHoles
            && content.cached.subMap(position / PAGE, pages(position + length)).size()
                == pages(position + length) - position / PAGE;
      }
    }

    @Override
    public void sync() throws IOException {
      sync(0, Long.MAX_VALUE / 2);
    }

    @Override
    public void sync(long position, long length) throws IOException {
      if (isExtents) {
        syncHook.run();
      }
      synchronized (VolatileFiles.this) {
        if (syncFails && isExtents) {
          hasWriteFailure = true;
          throw new IOException("Input/output error");
        }
        long first = position / PAGE;
        long end = pages(position + length);
        content.durable.keySet().removeIf(page -> page >= first && page < end);
        content
            .cached
            .subMap(first, end)
            .forEach((page, bytes) -> content.durable.put(page, bytes.clone()));
        content.durableSize =
            Math.min(content.size, Math.max(content.durableSize, position + length));
      }
    }

    @Override
    public long size() {
      synchronized (VolatileFiles.this) {
        return content.size;
      }
    }

    @Override
    public void truncate(long size) {
      synchronized (VolatileFiles.this) {
        if (size < content.size) {
          content.size = size;
          content.cached.tailMap(pages(size)).clear();
        }
      }
    }

    @Override
    public void close() {}
  }
}
