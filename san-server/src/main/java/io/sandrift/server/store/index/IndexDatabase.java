package io.sandrift.server.store.index;

import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.NativeLibraries;
import io.sandrift.server.store.file.SpareFile;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.file.Threads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps the RocksDB instance that holds the extent index. It detects the loss of synced changes,
 * and recovers from a full disk. Safe for all threads once {@link #begin} has returned.
 *
 * <pre>
 *   closed ──inspect──▶ closed ──begin──▶ open ──no space──▶ out of space ──space freed──▶ open
 * </pre>
 *
 * <p>After a power cut, RocksDB replays its log up to the first incomplete record. What follows was
 * either never synced, or damaged by the disk. Sync numbers tell the two apart: each sync first
 * writes its number into the log, and afterwards into the {@link SyncRecord}. A log that ends
 * before the recorded number has lost durable changes, and is refused.
 *
 * <p>When RocksDB finds no space for its log, it accepts no more writes. All changes that it has
 * accepted are still in its memory and its log, so it is closed and reopened once there is free
 * space.
 */
public final class IndexDatabase implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(IndexDatabase.class);

  /** The key of the last sync's number. */
  private static final byte[] SYNC = "s".getBytes(StandardCharsets.US_ASCII);

  /** The disk space that opening needs, besides the log's contents. */
  private static final long OPENING_BYTES = 1024 * 1024;

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long LONGEST_RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Changes entries, with the options that such writes have. */
  interface Change {
    void apply(RocksDB database, WriteOptions unsynced) throws RocksDBException;
  }

  /** Reads entries. */
  interface Inspection {
    void read(RocksDB database) throws RocksDBException, StoreException;
  }

  /** Reads entries of the open database. */
  interface Reading<T> {
    T apply(RocksDB database) throws RocksDBException;
  }

  private final Path directory;
  private final FileLayer layer;
  private final SyncRecord record;
  private final WriteOptions unsynced;
  private final Options options;

  /** Exclusive to open or close the database, shared to use it. */
  private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

  /** Guarded by the lock. */
  private @Nullable RocksDB database;

  /** The reason why changes are impossible now; null if they are possible. */
  private volatile @Nullable RocksDBException outage;

  /** The thread that waits for space; null if space never ran out. Guarded by this. */
  private @Nullable Thread reopening;

  /** How many changes the database had taken when it ran out of space. */
  private long sequenceAtOutage;

  private volatile boolean isClosed;

  /** Held for a whole sync, so that the numbers are in order. */
  private final Object syncing = new Object();

  /** The last sync's number. Used by the syncing thread, or under the exclusive lock. */
  private long lastSync;

  /**
   * The database's sequence number up to which all is durable; -1 when that isn't known. Used like
   * the one above.
   */
  private long durableSequence = -1;

  /**
   * @param listeners told of what RocksDB does; there are some in tests only
   */
  public IndexDatabase(
      Path directory, Path recordFile, FileLayer layer, List<AbstractEventListener> listeners)
      throws StoreException {
    NativeLibraries.loadRocksDb();
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new StoreException("the extent index's directory can't be made: " + e, e);
    }
    this.directory = directory;
    this.layer = layer;
    this.record = new SyncRecord(layer, recordFile);
    this.unsynced = new WriteOptions();
    this.options =
        IndexMemory.share(chained())
            .setCreateIfMissing(true)
            .setParanoidChecks(true)
            .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
            .setMaxBackgroundJobs(2)
            .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
            .setKeepLogFileNum(2)
            .setMaxLogFileSize(1024 * 1024)
            .setMaxManifestFileSize(4L * 1024 * 1024)
            .setMaxTotalWalSize(64L * 1024 * 1024)
            // RocksDB would preallocate 20 MB, which a disk with only its reserve left may not
            // have.
            .setAllowFAllocate(false)
            .setMaxOpenFiles(128);
    if (!listeners.isEmpty()) {
      options.setListeners(listeners);
    }
  }

  /**
   * Options that make each log record how the previous log ended. A power cut may lose the end of
   * one log and keep the next; otherwise RocksDB would replay the next log without noticing the
   * gap. RocksDB's Java API has no method for this option.
   */
  private static Options chained() {
    Properties properties = new Properties();
    properties.setProperty("track_and_verify_wals", "true");
    try (DBOptions database = DBOptions.getDBOptionsFromProps(properties);
        ColumnFamilyOptions entries = new ColumnFamilyOptions()) {
      return new Options(database, entries);
    }
  }

  /**
   * Reads a database that exists, and changes nothing in it.
   *
   * @throws StoreException when any of it can't be read, or less is there than was synced
   */
  void inspect(Inspection inspection) throws StoreException {
    checkLogs();
    // The shared cache may still have good blocks of a table that the disk has damaged since.
    try (Options uncached = new Options(options).setTableFormatConfig(new BlockBasedTableConfig());
        RocksDB readOnly = RocksDB.openReadOnly(uncached, directory.toString())) {
      // Also verify blocks from which no entry is read, such as those with deletions of
      // whole volumes.
      readOnly.verifyChecksum();
      byte[] number = readOnly.get(SYNC);
      long found = number == null ? 0 : ByteBuffer.wrap(number).getLong();
      long synced = record.read();
      if (found < synced) {
        throw damaged("its log lacks entries that were synced (" + found + " of " + synced + ")");
      }
      lastSync = found;
      inspection.read(readOnly);
    } catch (RocksDBException | IOException e) {
      throw new StoreException(unreadable(e), e);
    }
  }

  private void checkLogs() throws StoreException {
    try {
      for (Path log : logs()) {
        long position = LogFrames.findRecycledType(log);
        if (position >= 0) {
          throw damaged(log.getFileName() + " has no record at byte " + position);
        }
      }
    } catch (IOException e) {
      throw new StoreException(unreadable(e), e);
    }
  }

  private List<Path> logs() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".log")).toList();
    }
  }

  private StoreException damaged(String what) {
    return new StoreException(
        "the extent index in "
            + directory
            + " is damaged: "
            + what
            + ". Nothing was changed; restore the whole data directory from a backup");
  }

  private String unreadable(Exception e) {
    return "the extent index in "
        + directory
        + " can't be opened: "
        + e.getMessage()
        + ". Nothing was changed. If the disk is full or a file's permissions are wrong, fix that"
        + " and start again; if files are damaged, restore the whole data directory from a backup";
  }

  /** Opens the database for changes, or makes a new one. */
  void begin() throws StoreException {
    lock.writeLock().lock();
    try {
      database = RocksDB.open(options, directory.toString());
      // A removed store may have left its record behind.
      lastSync = Math.max(lastSync, record.read());
    } catch (RocksDBException | IOException e) {
      throw new StoreException(unreadable(e), e);
    } finally {
      lock.writeLock().unlock();
    }
  }

  /**
   * Changes entries. When this returns, the change is in the operating system's hands, and so
   * survives the process.
   *
   * @throws RocksDBException which {@link #isNoSpace} tells from others
   */
  void change(Change change) throws RocksDBException {
    requireNoOutage();
    RocksDB used = null;
    RocksDBException failure;
    lock.readLock().lock();
    try {
      requireNoOutage();
      used = opened();
      change.apply(used, unsynced);
      return;
    } catch (RocksDBException e) {
      if (isNoSpace(e)) {
        ranOutOfSpace(e);
        throw e;
      }
      failure = e;
    } finally {
      lock.readLock().unlock();
    }
    // Only one thread is told that there is no space; the others get "the writer has a previous
    // error". So wait until that thread has noted the outage.
    lock.writeLock().lock();
    try {
      throw outage != null || database != used ? noSpace(failure) : failure;
    } finally {
      lock.writeLock().unlock();
    }
  }

  /** Reads entries, also while there is no space for changes. */
  <T> T read(Reading<T> reading) throws RocksDBException {
    lock.readLock().lock();
    try {
      if (database == null) {
        requireNoOutage();
      }
      return reading.apply(opened());
    } finally {
      lock.readLock().unlock();
    }
  }

  private void requireNoOutage() throws RocksDBException {
    RocksDBException reason = outage;
    if (reason != null) {
      throw isNoSpace(reason) ? noSpace(reason) : reason;
    }
  }

  private RocksDB opened() throws RocksDBException {
    RocksDB open = database;
    if (open == null) {
      throw new RocksDBException("the extent index in " + directory + " is closed");
    }
    return open;
  }

  /** Makes durable all that was changed before this call. */
  void sync() throws RocksDBException {
    synchronized (syncing) {
      change(this::sync);
    }
  }

  private void sync(RocksDB open, WriteOptions unsynced) throws RocksDBException {
    if (open.getLatestSequenceNumber() == durableSequence) {
      return;
    }
    long number = lastSync + 1;
    open.put(unsynced, SYNC, ByteBuffer.allocate(8).putLong(number).array());
    long sequence = open.getLatestSequenceNumber();
    open.syncWal();
    try {
      record.write(number);
    } catch (IOException e) {
      throw unrecorded(e);
    }
    lastSync = number;
    durableSequence = sequence;
  }

  /** Makes changes durable whose loss wouldn't count as damage. */
  void syncUnnumbered() throws RocksDBException {
    synchronized (syncing) {
      change(
          (open, unsynced) -> {
            if (open.getLatestSequenceNumber() != durableSequence) {
              open.syncWal();
            }
          });
    }
  }

  boolean hasUnrecordedSync() {
    return record.isDirty();
  }

  /** Makes the last sync's number durable in the {@link SyncRecord}. */
  void recordSync() throws RocksDBException {
    synchronized (syncing) {
      try {
        record.sync();
      } catch (IOException e) {
        throw unrecorded(e);
      }
    }
  }

  private static RocksDBException unrecorded(IOException cause) {
    return new RocksDBException("the last sync can't be recorded: " + cause.getMessage());
  }

  /** Whether RocksDB slows writes down or holds them back now. */
  boolean isStalled() {
    if (outage != null) {
      return true;
    }
    lock.readLock().lock();
    try {
      return opened().getLongProperty("rocksdb.is-write-stopped") != 0
          || opened().getLongProperty("rocksdb.actual-delayed-write-rate") != 0;
    } catch (RocksDBException e) {
      return false;
    } finally {
      lock.readLock().unlock();
    }
  }

  // ---- No space.

  /** Whether a change failed for want of space, and will succeed when there is some. */
  public static boolean isNoSpace(RocksDBException e) {
    Status status = e.getStatus();
    String message = String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
    return (status != null && status.getSubCode() == Status.SubCode.NoSpace)
        || message.contains("no space")
        || message.contains("quota exceeded");
  }

  private RocksDBException noSpace(RocksDBException cause) {
    RocksDBException e =
        new RocksDBException(
            "no space is left for the extent index in " + directory,
            new Status(Status.Code.IOError, Status.SubCode.NoSpace, null));
    e.initCause(cause);
    return e;
  }

  private synchronized void ranOutOfSpace(RocksDBException cause) {
    if (outage == null && !isClosed) {
      outage = cause;
      LOG.warn(
          "the extent index in {} has no space: {}. Writes that need new extents are refused until"
              + " there is some",
          directory,
          cause.getMessage());
      Thread thread = new Thread(this::recover, "store-index-reopen");
      thread.setDaemon(true);
      reopening = thread;
      thread.start();
    }
  }

  /** Holds the space that reopening would need now, with a margin. May write megabytes. */
  void holdSpare() {
    try {
      if (outage == null) {
        spare().hold(2 * Long.highestOneBit(reopeningBytes()));
      }
    } catch (IOException e) {
      LOG.debug("The logs in {} are measured later: {}", directory, e.toString());
    }
  }

  private SpareFile spare() {
    return new SpareFile(directory.resolveSibling("index-spare"));
  }

  private long reopeningBytes() throws IOException {
    return logs().stream().mapToLong(log -> log.toFile().length()).sum() + OPENING_BYTES;
  }

  private void recover() {
    long rest = RETRY_NANOS;
    boolean isSettled = false;
    while (!isClosed && !isSettled) {
      LockSupport.parkNanos(rest);
      if (!isClosed && hasFreeSpace()) {
        isSettled = reopen();
        // Each failure is logged.
        rest = Math.min(2 * rest, LONGEST_RETRY_NANOS);
      }
    }
  }

  /** Whether the log's entries would find space in a table, as opening puts them there. */
  private boolean hasFreeSpace() {
    try {
      return layer.usableBytes(directory) >= reopeningBytes()
          || (spare().release() && layer.usableBytes(directory) >= reopeningBytes());
    } catch (IOException e) {
      LOG.warn("the free space of {} is not known", directory, e);
      return false;
    }
  }

  /**
   * Reopens the database, which makes all accepted changes durable.
   *
   * @return whether the outage has ended, in success or in permanent failure
   */
  private boolean reopen() {
    lock.writeLock().lock();
    try {
      if (isClosed) {
        return true;
      }
      if (database != null) {
        sequenceAtOutage = database.getLatestSequenceNumber();
        database.close();
        database = null;
      }
      RocksDB opened = RocksDB.open(options, directory.toString());
      if (opened.getLatestSequenceNumber() != sequenceAtOutage) {
        outage =
            new RocksDBException(
                "the extent index in " + directory + " lost entries when its disk was full");
        LOG.error(
            "the extent index in {} has {} changes after the disk was full, and had {}. Every write"
                + " that needs a new extent fails from now on; check the disk, then restart the"
                + " server",
            directory,
            opened.getLatestSequenceNumber(),
            sequenceAtOutage);
        opened.close();
        return true;
      }
      database = opened;
      durableSequence = -1;
      outage = null;
      LOG.info("the extent index in {} has space again", directory);
      return true;
    } catch (RocksDBException e) {
      LOG.warn("the extent index in {} can't be opened again yet", directory, e);
      openForReading();
      return false;
    } finally {
      lock.writeLock().unlock();
    }
  }

  /** Takes no space, and lets maps be loaded until the next attempt. */
  private void openForReading() {
    try {
      RocksDB readOnly = RocksDB.openReadOnly(options, directory.toString());
      if (readOnly.getLatestSequenceNumber() == sequenceAtOutage) {
        database = readOnly;
      } else {
        readOnly.close();
      }
    } catch (RocksDBException e) {
      LOG.warn("the extent index in {} can't be read while it waits for space", directory, e);
    }
  }

  @Override
  public void close() {
    Thread thread;
    synchronized (this) {
      isClosed = true;
      thread = reopening;
    }
    if (thread != null) {
      LockSupport.unpark(thread);
      Threads.join(thread);
    }
    lock.writeLock().lock();
    try {
      if (database != null) {
        database.close();
        database = null;
      }
    } finally {
      lock.writeLock().unlock();
    }
    try {
      record.close();
    } catch (IOException e) {
      LOG.warn("the record of syncs beside {} could not be closed", directory, e);
    }
    unsynced.close();
    options.close();
  }
}
