package io.sandrift.server.store.file;

import com.sun.jna.LastErrorException;
import com.sun.jna.Native;
import com.sun.jna.Platform;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Linux system calls on a file that Java lacks: punching and finding holes, starting writeback,
 * and controlling the page cache. It holds a second descriptor of a file that is already open. Safe
 * for all threads. Calls after {@link #close} fail, or do nothing.
 */
final class LinuxFile implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(LinuxFile.class);

  /** open(2): O_RDWR and O_CLOEXEC. */
  private static final int READ_WRITE = 2 | 0x80000;

  /** open(2): O_NOATIME. Else a cached read may wait for the file system's journal. */
  private static final int NO_ACCESS_TIME = 0x40000;

  /** open(2): O_DIRECT; 0 on systems for which it isn't known here. */
  static final int DIRECT =
      switch (Platform.RESOURCE_PREFIX) {
        case "linux-x86-64" -> 0x4000;
        case "linux-aarch64" -> 0x10000;
        default -> 0;
      };

  /** fallocate(2): FALLOC_FL_KEEP_SIZE and FALLOC_FL_PUNCH_HOLE. */
  private static final int PUNCH_HOLE = 1 | 2;

  /** lseek(2): SEEK_END. */
  private static final int END = 2;

  /** lseek(2): SEEK_HOLE. */
  private static final int NEXT_HOLE = 4;

  /** lseek(2): SEEK_DATA. */
  private static final int NEXT_DATA = 3;

  /** open(2): O_DSYNC. */
  private static final int DATA_SYNC = 0x1000;

  /** sync_file_range(2): SYNC_FILE_RANGE_WAIT_BEFORE. */
  private static final int AWAIT_EARLIER_WRITING = 1;

  /** sync_file_range(2): SYNC_FILE_RANGE_WRITE. */
  private static final int START_WRITING = 2;

  /** sync_file_range(2): SYNC_FILE_RANGE_WAIT_AFTER. */
  private static final int AWAIT_WRITING = 4;

  /** posix_fadvise(2): POSIX_FADV_WILLNEED and POSIX_FADV_DONTNEED. */
  private static final int WILL_NEED = 3;

  private static final int DONT_NEED = 4;

  private static final int EINTR = 4;
  private static final int ENXIO = 6;

  /** EPERM, ENODEV, ENOSYS and EOPNOTSUPP: the call isn't supported here, or isn't permitted. */
  private static final Set<Integer> REFUSALS = Set.of(1, 19, 38, 95);

  /** ENOMEM, ENFILE and EMFILE: an open that failed for these may succeed later. */
  private static final Set<Integer> OUT_OF_RESOURCES = Set.of(12, 23, 24);

  static {
    NativeLibraries.locateJna();
  }

  private interface Call<T> {
    T run() throws IOException;
  }

  private final Descriptors descriptors = new Descriptors(this::closeDescriptors);
  private final int descriptor;
  private final boolean setsAccessTime;

  /** True until the C library, the kernel or the file system turns out to lack it. */
  private volatile boolean knowsItsCache = true;

  /** Opened on first use; -1 if there is none. Guarded by this. */
  private @Nullable Integer direct;

  private LinuxFile(int descriptor, boolean setsAccessTime) {
    this.setsAccessTime = setsAccessTime;
    this.descriptor = descriptor;
  }

  /**
   * Opens a file that exists.
   *
   * @return null where there is no such system or library
   */
  static @Nullable LinuxFile open(Path file) {
    if (!Platform.isLinux() || !Platform.is64Bit()) {
      return null;
    }
    try {
      String encoding = System.getProperty("sun.jnu.encoding", "UTF-8");
      byte[] path = Native.toByteArray(file.toAbsolutePath().toString(), encoding);
      int descriptor = Calls.open(path, READ_WRITE | NO_ACCESS_TIME); // only for the file's owner
      return new LinuxFile(
          descriptor >= 0 ? descriptor : (int) checked(Calls.open(path, READ_WRITE)),
          descriptor < 0);
    } catch (LastErrorException | LinkageError e) {
      LOG.warn(
          "no holes can be made in {} ({}): freed space is zeroed and used again, and not given"
              + " back to the file system",
          file,
          e.toString());
      return null;
    }
  }

  /** Another descriptor of the same file, whatever its path has become. */
  @Nullable LinuxFile reopen() throws IOException {
    return whileOpen(() -> Optional.ofNullable(open(Path.of("/proc/self/fd/" + descriptor))))
        .orElse(null);
  }

  private <T> T whileOpen(Call<T> call) throws IOException {
    if (!descriptors.beginCall()) {
      throw new ClosedChannelException();
    }
    try {
      return call.run();
    } catch (LastErrorException e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      descriptors.endCall();
    }
  }

  /** A descriptor that bypasses the page cache, and whose writes are durable; or -1. */
  int directDescriptor() {
    if (DIRECT == 0 || !descriptors.beginCall()) {
      return -1;
    }
    try {
      return openDirect();
    } finally {
      descriptors.endCall();
    }
  }

  private synchronized int openDirect() {
    if (direct != null) {
      return direct;
    }
    int opened =
        Calls.open(
            Native.toByteArray("/proc/self/fd/" + descriptor),
            READ_WRITE | DIRECT | DATA_SYNC | (setsAccessTime ? 0 : NO_ACCESS_TIME));
    if (opened >= 0 || !OUT_OF_RESOURCES.contains(Native.getLastError())) {
      direct = opened;
    }
    return opened;
  }

  /** Reads past the page cache. Returns false if this file can't be read so. */
  boolean readDirectly(ByteBuffer destination, long position) throws IOException {
    return whileOpen(
        () -> {
          int opened = directDescriptor();
          try {
            return opened >= 0 && DirectRead.read(opened, destination, position);
          } catch (LinkageError missingInThisCLibrary) {
            return false;
          }
        });
  }

  /**
   * Makes a part of the file a hole, which reads as zeros; blocks that it covers in part are zeroed
   * there.
   *
   * @return whether this file system can do so; nothing has changed if not
   */
  boolean punch(long position, long length) throws IOException {
    return whileOpen(() -> punchHole(position, length));
  }

  private boolean punchHole(long position, long length) throws IOException {
    while (true) {
      try {
        checked(Calls.fallocate(descriptor, PUNCH_HOLE, position, length));
        return true;
      } catch (LastErrorException e) {
        if (REFUSALS.contains(e.getErrorCode())) {
          return false;
        }
        if (e.getErrorCode() != EINTR) {
          throw new IOException(e.getMessage(), e);
        }
      }
    }
  }

  /** Whether {@link #readCached} can succeed. */
  boolean knowsItsCache() {
    return knowsItsCache;
  }

  /**
   * Fills a direct buffer from the page cache. Returns false if anything is missing there, lies
   * behind the file's end, or fails; the kernel has then begun to fetch what is missing.
   */
  boolean readCached(ByteBuffer destination, long position) {
    if (!descriptors.beginCall()) {
      return false;
    }
    try {
      long count = CachedReads.read(descriptor, destination, position);
      if (count == destination.remaining()) {
        destination.position(destination.limit());
        return true;
      }
      if (REFUSALS.contains((int) -count)) {
        knowsItsCache = false;
      }
    } catch (LinkageError e) {
      knowsItsCache = false;
    } finally {
      descriptors.endCall();
    }
    return false;
  }

  /** Makes a part durable. Returns false if only a sync of the whole file can. */
  boolean sync(long position, long length) throws IOException {
    // mmap would set the access time, and so might wait for a disk with the process's memory
    // locked.
    return !setsAccessTime && whileOpen(() -> RangeSync.sync(descriptor, position, length));
  }

  void startWriteback(long position, long length) throws IOException {
    syncRange(position, length, START_WRITING);
  }

  void advise(long position, long length, boolean isNeeded) {
    if (descriptors.beginCall()) {
      try {
        Calls.posix_fadvise(descriptor, position, length, isNeeded ? WILL_NEED : DONT_NEED);
      } finally {
        descriptors.endCall();
      }
    }
  }

  void awaitWriteback(long position, long length) throws IOException {
    syncRange(position, length, AWAIT_WRITING);
  }

  private void syncRange(long position, long length, int flags) throws IOException {
    int errno =
        whileOpen(
            () ->
                Calls.sync_file_range(descriptor, position, length, flags) == 0
                    ? 0
                    : Native.getLastError());
    if (errno != 0 && errno != EINTR && !REFUSALS.contains(errno)) {
      throw failure(errno);
    }
  }

  /**
   * Writes the file's dirty pages, and returns whether any write of it has failed that nobody was
   * told of. Unlike a sync, it doesn't flush the drive's cache.
   */
  boolean takeWriteError() {
    try {
      syncRange(0, 0, AWAIT_EARLIER_WRITING | START_WRITING | AWAIT_WRITING);
      return false;
    } catch (IOException e) {
      return true;
    }
  }

  /**
   * Returns false if any writeback on this file system has failed since the last such call of any
   * process. Linux tells that since 5.8, even if a sync of the single file has told it already.
   */
  boolean syncFileSystem() {
    return Calls.syncfs(descriptor) == 0 || REFUSALS.contains(Native.getLastError());
  }

  /**
   * The file's length, without stat(2). After that call Linux gives the next write a time stamp of
   * its own, and ext4 may write the inode with each sync: half as much again for a durable write.
   */
  long size() throws IOException {
    return whileOpen(() -> sizeOf(descriptor));
  }

  static long sizeOf(int descriptor) {
    return checked(Calls.lseek(descriptor, 0, END));
  }

  void setSize(long size) throws IOException {
    whileOpen(() -> checked(Calls.ftruncate(descriptor, size)));
  }

  /** Whether there is no hole in a part of the file. */
  boolean isSolid(long position, long length) throws IOException {
    // Fails with -1 behind the file's end.
    return nextHole(position) >= position + length;
  }

  /** Where the first data from a position on are, or -1. */
  long nextData(long position) throws IOException {
    return whileOpen(
        () -> {
          long data = Calls.lseek(descriptor, position, NEXT_DATA);
          return data == -1 && Native.getLastError() != ENXIO ? position : data;
        });
  }

  /** Where the first hole from a position on is, or -1 if that can't be told. */
  long nextHole(long position) throws IOException {
    return whileOpen(() -> Calls.lseek(descriptor, position, NEXT_HOLE));
  }

  /** Whether a part of the file surely has no data. */
  boolean isHole(long position, long length) throws IOException {
    long data = nextData(position);
    return data == -1 || (data > position && data >= position + length);
  }

  @Override
  public void close() {
    descriptors.close();
  }

  private synchronized void closeDescriptors() {
    if (direct != null && direct >= 0) {
      Calls.close(direct);
    }
    Calls.close(descriptor);
  }

  /**
   * A call's result, unless it has failed. JNA's own check would go by errno alone, which a signal
   * handler, such as a profiler's, can set during a call that succeeds.
   */
  private static long checked(long result) {
    if (result == -1) {
      throw new LastErrorException(describe(Native.getLastError()));
    }
    return result;
  }

  static IOException failure(int errno) {
    return new IOException(describe(errno));
  }

  /** In the form from which a {@link LastErrorException} takes its code. */
  private static String describe(int errno) {
    return "[" + errno + "] " + Calls.strerror(errno);
  }

  /** The C library's. Linked when the first of them is called; a LinkageError if that fails. */
  private static final class Calls {

    static {
      Native.register(Calls.class, Platform.C_LIBRARY_NAME);
    }

    static native int open(byte[] path, int flags);

    static native int fallocate(int descriptor, int mode, long position, long length);

    static native int ftruncate(int descriptor, long length);

    static native long lseek(int descriptor, long position, int from);

    static native int sync_file_range(int descriptor, long position, long length, int flags);

    static native int posix_fadvise(int descriptor, long position, long length, int advice);

    static native int syncfs(int descriptor);

    static native int close(int descriptor);

    static native String strerror(int errno);
  }
}
