package io.sandrift.server.drives;

import static io.sandrift.server.drives.DriveFile.PAGE;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import io.sandrift.server.store.CopiedStore;
import io.sandrift.server.store.file.DiskSpace;
import io.sandrift.server.store.file.FileLayer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A simulated drive with its file system and page cache, in memory, into which tests inject {@link
 * Fault}s. Safe for all threads.
 */
final class Drive {
  private static final Duration HANG = Duration.ofMillis(1500);
  private static final Duration WHILE = Duration.ofMillis(300);
  private static final Duration NOTICE = Duration.ofSeconds(2);
  private static final Executor KERNEL =
      Executors.newCachedThreadPool(new DefaultThreadFactory("kernel", true));

  /**
   * A fault that comes after so many accesses to some files.
   *
   * @param needsDrive whether only accesses count that reach the drive, such as syncs
   */
  record Trap(Fault fault, Predicate<String> files, int accesses, boolean needsDrive) {
    Trap(Fault fault, Predicate<String> files, int accesses) {
      this(fault, files, accesses, fault.needsDrive());
    }
  }

  private final String name;
  private final Object lock;
  private final Random random;
  private final boolean showsMountId;
  private final BiConsumer<Fault, String> onFault;

  // Guarded by the lock.
  private Map<String, DriveFile> files = new TreeMap<>();
  private Supplier<Trap> traps;
  private Trap trap;
  private int accesses;
  private Fault passing;
  private long passesAtNanos;
  private boolean hasWeakSectors;

  /** Whether it had any since a start last waited for them. */
  private boolean hadWeakSectors;

  private int boots;
  private int mounts;
  private boolean hasWriteFailure;
  private long failedAtNanos = System.nanoTime() - NOTICE.toNanos();
  private boolean isDead;
  private int passingErrors;
  private int destroyedBlocks;

  /**
   * @param lock of all drives, so that they can lose power at one moment
   * @param onFault told under that lock; it ends the process if the fault says so
   */
  Drive(
      String name,
      Object lock,
      Random random,
      boolean showsMountId,
      BiConsumer<Fault, String> onFault) {
    this.name = name;
    this.lock = lock;
    this.random = random;
    this.showsMountId = showsMountId;
    this.onFault = onFault;
  }

  /** Sets the source of faults, which is asked again after each. It gives null for none. */
  void arm(Supplier<Trap> source) {
    synchronized (lock) {
      traps = source;
      trap = source.get();
      accesses = 0;
    }
  }

  boolean isDead() {
    synchronized (lock) {
      return isDead;
    }
  }

  /** Counts the accesses that a passing fault has failed. */
  int passingErrors() {
    synchronized (lock) {
      return passingErrors;
    }
  }

  /** How many blocks of a volume its faults can have destroyed. */
  int destroyedBlocks() {
    synchronized (lock) {
      return destroyedBlocks;
    }
  }

  /**
   * The kernel writes some dirty pages, and drops the clean ones.
   *
   * @param knowsOfFailure if not, the server first gets time to learn of a sync that has just
   *     failed
   */
  void reclaimMemory(boolean knowsOfFailure) {
    synchronized (lock) {
      for (DriveFile file : files.values()) {
        if (!isFailing() && random.nextBoolean()) {
          file.writeBackSome(random);
        }
        if (knowsOfFailure || System.nanoTime() - failedAtNanos > NOTICE.toNanos()) {
          file.dropCleanPages(0, file.size());
        }
      }
    }
  }

  /** Whether the write log's file has a sector that a host has written. */
  boolean hasHostDataInLog() {
    synchronized (lock) {
      DriveFile log = files.get("write-log");
      return log != null && log.anyPage(ExpectedData::hasWrite);
    }
  }

  /**
   * Keeps for the next run what such an end leaves at this moment. The run gets only errors from
   * now on.
   *
   * @param next the directory for the next run's real files
   */
  void endRun(Fault how, FileLayer run, CopiedStore realFiles, Path next) throws IOException {
    synchronized (lock) {
      Map<String, Long> synced =
          realFiles.copyTo(
              next,
              () -> {
                files = new TreeMap<>(((Mount) run).seen);
                files.replaceAll((its, file) -> file.copy());
              });
      if (how != Fault.KILL) {
        CopiedStore.cutPower(next, synced, random);
        double chance = isFailing() ? 0 : random.nextInt(3) / 2.0;
        files.values().forEach(file -> file.cutPower(random, chance));
        boots += how == Fault.REMOUNT ? 0 : 1;
        mounts++;
        hasWriteFailure = false;
      }
      failedAtNanos = System.nanoTime() - NOTICE.toNanos();
    }
  }

  /**
   * Between two runs, another program syncs the file system, and memory is short. Linux then tells
   * no later run of a failed write, and its cache no longer has the data.
   */
  void forgetWriteErrors() {
    synchronized (lock) {
      hasWriteFailure = false;
      for (DriveFile file : files.values()) {
        file.clearFailure();
        file.dropCleanPages(0, file.size());
      }
    }
  }

  /** The kernel writes the dirty pages of some files in the background, and the drive refuses. */
  void failWriteback(Predicate<String> names) {
    synchronized (lock) {
      for (DriveFile file : files.values()) {
        boolean fails = names.test(file.name) && !file.sync(0, Long.MAX_VALUE, () -> false);
        file.hasPendingFailure |= fails;
        hasWriteFailure |= fails;
      }
    }
  }

  /** For a test that causes a fault at a certain place. */
  void change(String name, Consumer<DriveFile> change) {
    synchronized (lock) {
      change.accept(files.get(name));
    }
  }

  /** Ends a passing fault now. */
  void recover() {
    synchronized (lock) {
      passing = null;
      recoverSectors();
    }
  }

  /** Has reads of some sectors of these files fail until {@link #recover}. */
  void failSectors(Predicate<String> names) {
    synchronized (lock) {
      files.values().stream().filter(file -> names.test(file.name)).forEach(this::weaken);
      passing = Fault.SECTORS_FAIL;
      passesAtNanos = System.nanoTime() + Duration.ofHours(1).toNanos();
    }
  }

  private void weaken(DriveFile file) {
    file.weakenSome(random);
    hasWeakSectors = true;
    hadWeakSectors = true;
  }

  private void recoverSectors() {
    files.values().forEach(DriveFile::recoverSectors);
    hasWeakSectors = false;
  }

  /** The files as one run sees them, each by its name alone. */
  FileLayer mount() {
    synchronized (lock) {
      return new Mount(files);
    }
  }

  private boolean has(Fault fault) {
    return passing == fault && System.nanoTime() - passesAtNanos < 0;
  }

  private boolean isFailing() {
    return isDead || has(Fault.FAILS_ONCE) || has(Fault.FAILS_FOR_A_WHILE);
  }

  private IOException failure() {
    passingErrors++;
    passing = passing == Fault.FAILS_ONCE ? null : passing;
    return new IOException("Input/output error");
  }

  private IOException counted(IOException ofSector) {
    passingErrors += hasWeakSectors ? 1 : 0;
    return ofSector;
  }

  private void spring(Fault fault, DriveFile file) {
    if (fault == Fault.FAILS_FOR_GOOD) {
      isDead = true;
      destroyedBlocks = Short.MAX_VALUE;
    } else if (fault.destroys()) {
      int pages = file.damage(fault, random.nextBoolean() ? 1 : 1 + random.nextInt(16), random);
      if (pages == 0) {
        return;
      }
      if (file.name.startsWith("extents")) {
        destroyedBlocks += pages;
      } else if (file.name.matches("write-log|ledger.*")) {
        destroyedBlocks = Short.MAX_VALUE; // nobody knows which writes the copy lacks
      }
      if (file.name.matches("write-log|ledger.*|run")) {
        passingErrors++; // a start that has already read the file fails once
      }
    } else if (!fault.endsTheProcess()) {
      if (fault == Fault.SECTORS_FAIL) {
        weaken(file);
      }
      passing = fault;
      passesAtNanos = System.nanoTime() + (fault == Fault.HANGS ? HANG : WHILE).toNanos();
    }
    onFault.accept(fault, name + "/" + file.name);
    arm(traps);
  }

  private final class Mount implements FileLayer {
    private final Map<String, DriveFile> seen;

    private final String bootId = "boot-" + boots;
    private final String mountId = showsMountId ? "mount-" + mounts : "";

    Mount(Map<String, DriveFile> seen) {
      this.seen = seen;
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean counts() {
      return seen == files;
    }

    @Override
    public ExtentFile open(Path path) throws IOException {
      String its = (path.getParent().endsWith("ledger") ? "ledger-" : "") + path.getFileName();
      if (!its.startsWith("ledger") && !Files.exists(path)) {
        Files.write(path, new byte[0]); // a start lists the real directory
      }
      synchronized (lock) {
        return new Handle(seen.computeIfAbsent(its, DriveFile::new), false);
      }
    }

    @Override
    public ExtentFile openInPlace(Path path) {
      synchronized (lock) {
        return new Handle(
            seen.computeIfAbsent(String.valueOf(path.getFileName()), DriveFile::new), true);
      }
    }

    @Override
    public long length(Path path) {
      synchronized (lock) {
        DriveFile file = seen.get(String.valueOf(path.getFileName()));
        return file == null ? -1 : file.size();
      }
    }

    @Override
    public long usableBytes(Path directory) {
      synchronized (lock) {
        passingErrors += counts() && has(Fault.FULL) ? 1 : 0;
        // So little that the store asks again at once.
        return counts() && has(Fault.FULL) ? 0 : 256 << 20;
      }
    }

    /** The sectors come back within the time that a start waits for them. */
    @Override
    public boolean awaitBadSectors(Duration waited) {
      synchronized (lock) {
        boolean mayHelp = counts() && hadWeakSectors;
        if (mayHelp) {
          recoverSectors();
          hadWeakSectors = false;
        }
        return mayHelp;
      }
    }

    @Override
    public String bootId() {
      return bootId;
    }

    @Override
    public String mountId(Path directory) {
      return mountId;
    }

    @Override
    public boolean takeWriteFailure(Path file) {
      synchronized (lock) {
        writeAll();
        boolean had = hasWriteFailure;
        hasWriteFailure &= !counts();
        return had;
      }
    }

    private void writeAll() {
      for (DriveFile its : seen.values()) {
        boolean fails = counts() && isFailing() && its.isDirty();
        boolean isWhole = its.sync(0, Long.MAX_VALUE, () -> !fails);
        its.hasPendingFailure |= !isWhole;
        hasWriteFailure |= !isWhole && counts();
      }
    }

    @Override
    public boolean takeFileErrors(Path directory) {
      synchronized (lock) {
        writeAll();
        boolean had = seen.values().stream().anyMatch(its -> its.hasPendingFailure);
        seen.values().forEach(DriveFile::clearFailure);
        return had;
      }
    }

    private final class Handle implements ExtentFile {
      private final DriveFile file;
      private final boolean isDirect;

      Handle(DriveFile file, boolean isDirect) {
        this.file = file;
        this.isDirect = isDirect;
      }

      /** Lets the trap spring, and waits while the drive hangs. */
      private void access(boolean reachesDrive) throws IOException {
        long until = System.nanoTime();
        synchronized (lock) {
          if (hasWeakSectors && !has(Fault.SECTORS_FAIL)) {
            recoverSectors();
          }
          if (counts()
              && !isDead
              && trap != null
              && trap.files.test(file.name)
              && (reachesDrive || !trap.needsDrive)
              && accesses++ >= trap.accesses) {
            spring(trap.fault, file);
          }
          if (!counts()) {
            throw new IOException("the process has ended");
          }
          if (isDead) {
            throw failure();
          }
          until = has(Fault.HANGS) ? passesAtNanos : until;
        }
        while (until - System.nanoTime() > 0) {
          LockSupport.parkNanos(until - System.nanoTime());
        }
      }

      private boolean isCached(long position, long length) {
        synchronized (lock) {
          return file.within(position, length).noneMatch(file::needsDrive);
        }
      }

      private void fetch(long position, long length) throws IOException {
        if (!isCached(position, length)) {
          access(true);
          synchronized (lock) {
            if (counts() && (isFailing() || has(Fault.READS_FAIL))) {
              throw failure();
            }
          }
        }
      }

      @Override
      public void read(ByteBuffer destination, long position) throws IOException {
        fetch(position, destination.remaining());
        synchronized (lock) {
          try {
            file.read(destination, position);
          } catch (IOException e) {
            throw counted(e);
          }
        }
      }

      @Override
      public void readFromDisk(ByteBuffer destination, long position) throws IOException {
        access(true);
        synchronized (lock) {
          boolean fails = counts() && isFailing();
          if (!file.writeBack(position, destination.remaining(), () -> !fails)) {
            file.hasPendingFailure = true;
            hasWriteFailure |= counts();
            failedAtNanos = System.nanoTime();
            throw failure();
          }
          if (fails || (counts() && has(Fault.READS_FAIL))) {
            throw failure();
          }
          try {
            file.readFromDrive(destination, position);
          } catch (IOException e) {
            throw counted(e);
          }
        }
      }

      @Override
      public boolean readCached(ByteBuffer destination, long position) throws IOException {
        return isCached(position, destination.remaining())
            && ExtentFile.super.readCached(destination, position);
      }

      @Override
      public void write(ByteBuffer source, long position) throws IOException {
        if ((position | source.remaining()) % PAGE != 0) {
          fetch(position, source.remaining());
        }
        access(false);
        synchronized (lock) {
          if (counts()
              && has(Fault.FULL)
              && DriveFile.pagesOf(position, source.remaining()).anyMatch(file::isHole)) {
            passingErrors++;
            throw new IOException("No space left on device");
          }
          try {
            file.write(source, position);
          } catch (IOException e) {
            throw counted(e);
          }
        }
      }

      @Override
      public void writeDurably(ByteBuffer source, long position) throws IOException {
        int length = source.remaining();
        write(source, position);
        sync(position, length, (position | length) % PAGE == 0, true);
      }

      /** Another thread plays the kernel, which now and then refuses. */
      @Override
      public CompletableFuture<Boolean> beginDurableWrite(ByteBuffer pages, long position) {
        EventExecutor loop = ThreadExecutorMap.currentExecutor();
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        KERNEL.execute(
            () -> {
              Runnable end = writeInKernel(pages, position, written);
              try {
                loop.execute(end);
              } catch (RejectedExecutionException stopped) {
                end.run();
              }
            });
        return written;
      }

      private Runnable writeInKernel(
          ByteBuffer pages, long position, CompletableFuture<Boolean> written) {
        try {
          boolean isTaken = position / PAGE % 17 != 0;
          if (isTaken) {
            writeDurably(pages, position);
          }
          return () -> written.complete(isTaken);
        } catch (IOException e) {
          return DiskSpace.isOutOfSpace(e)
              ? () -> written.complete(false)
              : () -> written.completeExceptionally(e);
        }
      }

      @Override
      public void sync() throws IOException {
        sync(0, Long.MAX_VALUE);
      }

      @Override
      public void sync(long position, long length) throws IOException {
        sync(position, length, isDirect, false);
      }

      /**
       * @param hasOwnDescriptor whether a failure is told again, at the next sync
       */
      private void sync(long position, long length, boolean skipsCache, boolean hasOwnDescriptor)
          throws IOException {
        access(true);
        synchronized (lock) {
          boolean fails = counts() && isFailing() && file.isDirty();
          boolean isWhole = file.sync(position, length, () -> !fails || random.nextInt(4) == 0);
          if (skipsCache) {
            file.dropCleanPages(position, length);
          }
          if (fails || !isWhole) {
            hasWriteFailure |= counts() && !skipsCache;
            if (fails && has(Fault.FAILS_FOR_A_WHILE) && random.nextBoolean()) {
              failWriteback(any -> true); // the kernel tries to write the other files just then
            }
            file.hasPendingFailure = hasOwnDescriptor && !skipsCache;
            failedAtNanos = System.nanoTime();
            throw fails ? failure() : new IOException("Input/output error (a bad sector)");
          }
          if (file.hasPendingFailure && !hasOwnDescriptor) {
            passingErrors -= file.isFailureInherited ? 1 : 0; // it excuses no start that fails
            file.clearFailure();
            throw failure();
          }
        }
      }

      @Override
      public boolean punch(long position, long length) throws IOException {
        access(false);
        synchronized (lock) {
          file.punch(position, length);
          return true;
        }
      }

      @Override
      public void truncate(long size) throws IOException {
        access(false);
        synchronized (lock) {
          file.truncate(size);
        }
      }

      @Override
      public boolean isHole(long position, long length) {
        synchronized (lock) {
          return file.within(position, length).allMatch(file::isHole);
        }
      }

      @Override
      public boolean isSolid(long position, long length) {
        synchronized (lock) {
          return DriveFile.pagesOf(position, length).noneMatch(file::isHole);
        }
      }

      @Override
      public void advise(long position, long length, boolean isNeeded) {
        synchronized (lock) {
          if (!isNeeded) {
            file.dropCleanPages(position, length);
          }
        }
      }

      @Override
      public long size() {
        synchronized (lock) {
          return file.size();
        }
      }

      @Override
      public void close() {}
    }
  }
}
