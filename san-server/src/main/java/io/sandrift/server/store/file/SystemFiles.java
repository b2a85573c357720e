package io.sandrift.server.store.file;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DSYNC;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import com.sun.nio.file.ExtendedOpenOption;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link FileLayer} that uses the operating system's real files. */
public final class SystemFiles implements FileLayer {

  /** How long a start tries bad sectors again. All of the disk's volumes wait meanwhile. */
  private static final Duration BAD_SECTOR_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration BAD_SECTOR_PAUSE = Duration.ofSeconds(1);
  private static final Logger LOG = LoggerFactory.getLogger(SystemFiles.class);
  private static final int PAGE_BYTES = 4096;

  /** The largest folio of the page cache. */
  private static final long FOLIO_BYTES = 2 << 20;

  /**
   * The file systems that are known to sync an asynchronous write with RWF_DSYNC. FUSE only passes
   * the flag to its daemon, and fuse-overlayfs and virtiofsd ignore it.
   */
  private static final Set<String> WITH_DURABLE_AIO = Set.of("ext4", "xfs");

  /** EINTR, EAGAIN, EINVAL, ENOSPC, EOPNOTSUPP and EDQUOT: they tell of no failed sync. */
  private static final Set<Long> HARMLESS_ERRORS = Set.of(4L, 11L, 22L, 28L, 95L, 122L);

  /** By directory, since each look-up reads the table of all mounts. */
  private final Map<Path, String> fileSystems = new ConcurrentHashMap<>();

  private final boolean mayBlockLoops;

  public SystemFiles() {
    this(true);
  }

  /**
   * @param mayBlockLoops false for a disk that must not stop an event loop if it hangs
   */
  public SystemFiles(boolean mayBlockLoops) {
    this.mayBlockLoops = mayBlockLoops;
  }

  @Override
  public ExtentFile open(Path path) throws IOException {
    return open(path, FileChannel.open(path, READ, WRITE, CREATE), false);
  }

  @Override
  public @Nullable ExtentFile openInPlace(Path path) throws IOException {
    if (CopyOnWrite.isUsedBy(fileSystemOf(path))) {
      return null;
    }
    FileChannel direct = openDirect(path, CREATE);
    return direct == null ? open(path) : open(path, direct, true);
  }

  /** Null if pages can't be written past the page cache. */
  private static @Nullable FileChannel openDirect(Path path, OpenOption option) {
    try {
      if (Files.getFileStore(path.resolveSibling(".")).getBlockSize() <= PAGE_BYTES) {
        return FileChannel.open(path, WRITE, option, ExtendedOpenOption.DIRECT);
      }
    } catch (IOException | UnsupportedOperationException e) {
      LOG.debug("{} is written through the page cache", path, e);
    }
    return null;
  }

  private ExtentFile open(Path path, FileChannel channel, boolean skipsCache) throws IOException {
    try {
      String fileSystem = fileSystemOf(path);
      return new SystemFile(path, channel, LinuxFile.open(path), fileSystem, skipsCache);
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  @Override
  public long length(Path path) throws IOException {
    try {
      return Files.size(path);
    } catch (NoSuchFileException e) {
      return -1;
    }
  }

  @Override
  public String mountId(Path directory) {
    return MountId.of(directory);
  }

  @Override
  public boolean takeWriteFailure(Path file) {
    try (LinuxFile linux = LinuxFile.open(file)) {
      return linux != null && !linux.syncFileSystem();
    }
  }

  @Override
  public boolean takeFileErrors(Path directory) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(directory, 2)) {
      // To close any descriptor of a file would release this process's lock on it.
      files =
          all.filter(Files::isRegularFile)
              .filter(file -> !String.valueOf(file.getFileName()).equalsIgnoreCase("lock"))
              .toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    boolean hasFailed = false;
    for (Path file : files) {
      try (LinuxFile linux = LinuxFile.open(file)) {
        hasFailed |= linux != null && linux.takeWriteError();
      }
    }
    return hasFailed;
  }

  private String fileSystemOf(Path file) throws IOException {
    Path directory = file.resolveSibling(".");
    String type = fileSystems.get(directory);
    if (type == null) {
      type = Files.getFileStore(directory).type();
      fileSystems.put(directory, type);
    }
    return type;
  }

  @Override
  public long usableBytes(Path directory) throws IOException {
    // Not getFileStore at once, which reads the table of all mounts to find its own.
    long bytes = directory.toFile().getUsableSpace();
    return bytes > 0 ? bytes : Files.getFileStore(directory).getUsableSpace();
  }

  @Override
  public boolean awaitBadSectors(Duration waited) {
    if (waited.compareTo(BAD_SECTOR_TIMEOUT) >= 0) {
      return false;
    }
    LockSupport.parkNanos(BAD_SECTOR_PAUSE.toNanos());
    return true;
  }

  private final class SystemFile implements ExtentFile {

    private final Path path;
    private final FileChannel channel;
    private final @Nullable LinuxFile linux;
    private final boolean isInPlace;

    /**
     * Also needs O_DIRECT: a cached write could bring back old bytes of a block that both touch.
     */
    private final boolean writesAsynchronously;

    private final @Nullable XfsFileExtender growth;

    /** Whether the file's name is known to be durable, which a sync of the file doesn't promise. */
    private volatile boolean isNamed;

    /** Only for syncs of parts, since Linux reports a failed writeback once to each descriptor. */
    private volatile @Nullable LinuxFile parts;

    private volatile boolean isReopened;

    SystemFile(
        Path path,
        FileChannel channel,
        @Nullable LinuxFile linux,
        String fileSystem,
        boolean skipsCache) {
      this.writesAsynchronously = skipsCache && WITH_DURABLE_AIO.contains(fileSystem);
      this.path = path;
      this.channel = channel;
      this.linux = linux;
      this.isInPlace = !CopyOnWrite.isUsedBy(fileSystem);
      this.growth =
          linux != null && XfsFileExtender.isNeededBy(path, fileSystem)
              ? new XfsFileExtender(linux)
              : null;
    }

    private void growFor(ByteBuffer source, long position) throws IOException {
      if (growth != null) {
        growth.cover(position + source.remaining());
      }
    }

    @Override
    public void read(ByteBuffer destination, long position) throws IOException {
      SimulatedSlowDisk.access(path);
      long at = position;
      while (destination.hasRemaining()) {
        int count = channel.read(destination, at);
        if (count < 0) {
          Zeros.fill(destination);
          return;
        }
        at += count;
      }
    }

    @Override
    public void readFromDisk(ByteBuffer destination, long position) throws IOException {
      if (linux != null && linux.readDirectly(destination, position)) {
        SimulatedSlowDisk.access(path);
        return;
      }
      // Linux drops only the folios that a range covers whole.
      long from = position - position % FOLIO_BYTES;
      long end = (position + destination.remaining() + FOLIO_BYTES - 1) & -FOLIO_BYTES;
      advise(from, end - from, false);
      read(destination, position);
    }

    @Override
    public boolean readCached(ByteBuffer destination, long position) throws IOException {
      if (SimulatedSlowDisk.holds(path)) {
        return false;
      }
      if (linux == null || !linux.knowsItsCache() || !destination.isDirect() || !channel.isOpen()) {
        // A disk that must stop nobody can't be read on the chance that it is fast.
        return mayBlockLoops && ExtentFile.super.readCached(destination, position);
      }
      return linux.readCached(destination, position);
    }

    @Override
    public int directDescriptor() {
      return linux == null || !isInPlace || SimulatedSlowDisk.holds(path)
          ? -1
          : linux.directDescriptor();
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      growFor(source, position);
      long at = position;
      while (source.hasRemaining()) {
        at += channel.write(source, at);
      }
    }

    @Override
    public void writeDurably(ByteBuffer source, long position) throws IOException {
      growFor(source, position);
      SimulatedSlowDisk.access(path);
      // A descriptor of its own leaves the failures of others' writes for the next sync to see.
      // Whole pages bypass the page cache, or their own failure would fail that sync too.
      boolean isDirect = isInPlace && (position | source.remaining()) % PAGE_BYTES == 0;
      FileChannel direct = isDirect ? openDirect(path, DSYNC) : null;
      try (FileChannel durable = direct != null ? direct : FileChannel.open(path, WRITE, DSYNC)) {
        ByteBuffer bytes =
            direct == null
                ? source
                : ByteBuffer.allocateDirect(source.remaining() + PAGE_BYTES)
                    .alignedSlice(PAGE_BYTES)
                    .put(source)
                    .flip();
        for (long at = position; bytes.hasRemaining(); ) {
          at += durable.write(bytes, at);
        }
      }
      syncName();
    }

    @Override
    public CompletableFuture<Boolean> beginDurableWrite(ByteBuffer pages, long position) {
      CompletableFuture<Boolean> written = new CompletableFuture<>();
      int descriptor = writesAsynchronously ? directDescriptor() : -1;
      AioQueue queue = descriptor >= 0 ? AioQueue.ofThisThread() : null;
      LongConsumer ended =
          result -> {
            if (result >= 0 || HARMLESS_ERRORS.contains(-result)) {
              written.complete(result == pages.capacity());
            } else {
              written.completeExceptionally(LinuxFile.failure((int) -result));
            }
          };
      if (queue != null && queue.addDurableWrite(descriptor, position, pages, ended)) {
        queue.submit();
      } else {
        written.complete(false);
      }
      return written;
    }

    @Override
    public boolean isHole(long position, long length) throws IOException {
      return position >= size() || (linux != null && linux.isHole(position, length));
    }

    /** To find a hole in a file with unsynced changes, ZFS first commits its whole pool. */
    @Override
    public boolean isKnownHole(long position, long length) throws IOException {
      return isInPlace ? isHole(position, length) : position >= size();
    }

    @Override
    public long nextData(long position) throws IOException {
      if (position >= size()) {
        return -1;
      }
      return linux == null ? position : linux.nextData(position);
    }

    @Override
    public long nextHole(long position) throws IOException {
      long hole = linux == null ? -1 : linux.nextHole(position);
      return hole < 0 ? size() : hole;
    }

    @Override
    public boolean punch(long position, long length) throws IOException {
      return linux != null && linux.punch(position, length);
    }

    @Override
    public boolean isSolid(long position, long length) throws IOException {
      return isInPlace && linux != null && linux.isSolid(position, length);
    }

    @Override
    public void sync() throws IOException {
      SimulatedSlowDisk.access(path);
      // Without the file's times, but with its length and the blocks that it has got: fdatasync.
      channel.force(false);
      syncName();
    }

    @Override
    public void sync(long position, long length) throws IOException {
      LinuxFile open = parts;
      if (open != null && channel.isOpen() && open.sync(position, length)) {
        SimulatedSlowDisk.access(path);
        return;
      }
      if (!isReopened && linux != null && RangeSync.FILE_SYSTEMS.contains(fileSystemOf(path))) {
        isReopened = true;
        parts = linux.reopen(); // the sync below reports the failures from before
      }
      sync();
    }

    private void syncName() throws IOException {
      if (!isNamed) {
        DurableFiles.syncName(path);
        isNamed = true;
      }
    }

    @Override
    public void startWriteback(long position, long length) throws IOException {
      if (linux != null) {
        linux.startWriteback(position, length);
      }
    }

    @Override
    public void advise(long position, long length, boolean isNeeded) {
      if (linux != null && channel.isOpen()) {
        linux.advise(position, length, isNeeded);
      }
    }

    @Override
    public void awaitWriteback(long position, long length) throws IOException {
      if (linux != null) {
        linux.awaitWriteback(position, length);
      }
    }

    @Override
    public long size() throws IOException {
      return linux != null && channel.isOpen() ? linux.size() : channel.size();
    }

    @Override
    public void truncate(long size) throws IOException {
      channel.truncate(size);
      if (growth != null) {
        growth.noteTruncated();
      }
    }

    @Override
    public void close() throws IOException {
      if (growth != null) {
        growth.stop();
      }
      if (linux != null) {
        linux.close();
      }
      LinuxFile open = parts;
      if (open != null) {
        open.close();
      }
      channel.close();
    }
  }
}
