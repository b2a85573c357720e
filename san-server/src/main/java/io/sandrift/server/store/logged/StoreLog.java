package io.sandrift.server.store.logged;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.checksum.ChecksummedFileOpener;
import io.sandrift.server.store.dispatch.InlineIo;
import io.sandrift.server.store.file.BadSectors;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import io.sandrift.server.store.file.StoreFeature;
import io.sandrift.server.store.file.SuperblockFile;
import io.sandrift.server.store.health.DiskWaits;
import io.sandrift.server.store.index.Lineages;
import io.sandrift.server.store.log.CheckpointStalls;
import io.sandrift.server.store.log.LogReader;
import io.sandrift.server.store.log.LogRecord;
import io.sandrift.server.store.log.WriteLog;
import io.sandrift.server.store.space.StoreSpace;
import io.sandrift.server.store.sync.SyncStatus;
import io.sandrift.server.store.sync.Syncer;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the life cycle of a store's write-ahead log, the {@link WriteLog}: opens it at the first
 * small write, runs its checkpoints, and closes it with the store. Safe for all threads.
 *
 * <p>The log makes small writes durable quickly. Until a checkpoint, a write's record also stands
 * in for its resync marks, which note the ranges that a resync of the replicas must compare.
 *
 * <p>A checkpoint syncs the data, checksums, index entries and resync marks of the applied records,
 * and then retires the records. While the log may have records, the store's format version keeps
 * older releases from opening the store. Retired records leave hosts' data in the file, so the file
 * is emptied at each start and stop, once the store is empty, and after a volume is deleted.
 *
 * <p>See docs/decisions/0020-a-write-log-on-each-disk.md.
 */
public final class StoreLog {
  private static final Logger LOG = LoggerFactory.getLogger(StoreLog.class);

  private static final Duration CHECKPOINT_PAUSE = Duration.ofSeconds(5);
  private static final Duration OPEN_AGAIN = Duration.ofSeconds(10);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

  /** A disk gets a log only if its free space is at least this many times the log's size. */
  private static final int MIN_FREE_SPACE_FACTOR = 8;

  /** The resync marks of logged writes. Until they are saved, the records stand for them. */
  public interface Marks {
    /** Marks the grains of a record that a crash has left. */
    void restore(VolumeId lineage, LogRecord.Grains grains);

    /** Makes the marks of all records so far durable. Blocks. */
    void save() throws IOException;
  }

  /** The log's file, and the size of the ring in it. */
  public record Ring(FileLayer layer, Path path, int bytes) {}

  private final SuperblockFile superblock;
  private final Syncer syncer;
  private final SyncStatus status;
  private final StoreSpace space;
  private final DiskWaits waits;
  private final InlineIo inline;
  private final Lineages<LineageLog> lineages;
  private final FileLayer layer;

  private final Path path;
  private final int logBytes;
  private final Worker thread = new Worker("store-checkpoint");
  private final OnDemandTask periodic = thread.whileNeeded(CHECKPOINT_PAUSE, this::maintain);
  private final AtomicBoolean isOpening = new AtomicBoolean();
  private final AtomicBoolean isHurried = new AtomicBoolean();
  private final CheckpointStalls stalls = new CheckpointStalls(System.nanoTime());

  private volatile List<LogRecord> recovered = List.of();
  private volatile boolean isDamaged;
  private volatile boolean hasDeletedData;
  private volatile boolean isFormatRaised;
  private volatile @Nullable Marks marks;
  private volatile @Nullable WriteLog<LoggedWrite> log;

  public StoreLog(
      Ring ring,
      SuperblockFile superblock,
      Syncer syncer,
      SyncStatus status,
      StoreSpace space,
      DiskWaits waits,
      InlineIo inline,
      Lineages<LineageLog> lineages) {
    this.layer = ring.layer;
    this.path = ring.path;
    this.logBytes = ring.bytes;
    this.superblock = superblock;
    this.syncer = syncer;
    this.status = status;
    this.space = space;
    this.waits = waits;
    this.inline = inline;
    this.lineages = lineages;
  }

  /** Makes the tracker of one lineage's records. */
  public LineageLog forLineage(VolumeId id, Syncer.Volume volume, LineageLog.Target target) {
    return new LineageLog(id, volume, target, this, syncer, waits.writeBehindSync);
  }

  /** For a start that finds the format raised. */
  public void recover(LogReplay replay, ChecksummedFileOpener fileOpener) throws IOException {
    isFormatRaised = true;
    try (ExtentFile file = layer.open(path)) {
      BadSectors badSectors = BadSectors.beside(layer, path);
      LogReader reader = new LogReader(file, badSectors);
      long began = System.nanoTime();
      LOG.info("Recovering {} records of {}", reader.records().size(), path);
      replay.run(
          new LogReplay.Destination(lineages, space, fileOpener, syncer, status.hasLostPower()),
          reader,
          badSectors);
      LOG.info(
          "Recovered {} in {} ms", path, Duration.ofNanos(System.nanoTime() - began).toMillis());
      recovered = reader.records();
      isDamaged = reader.isDamaged();
    }
  }

  /** Restores the marks that a crash has left, and allows logging. Before any replica opens. */
  public void start(Marks ofLedger) {
    for (LogRecord record : recovered) {
      if (record.grains().count() > 0 && lineages.find(record.lineage()).isPresent()) {
        ofLedger.restore(record.lineage(), record.grains());
      }
    }
    recovered = List.of();
    marks = ofLedger;
    if (isFormatRaised) {
      prepare();
    } else {
      thread.execute(this::emptyFile);
    }
  }

  /**
   * Whether records were lost, so that the store may lack acknowledged writes. Every start says so
   * until {@link #noteDamageReported}.
   */
  public boolean isDamaged() {
    return isDamaged;
  }

  /** To be called once this disk's copies are recorded as out of sync, before any is served. */
  public void noteDamageReported() throws IOException {
    if (isDamaged) {
      setFormat(false);
      isDamaged = false;
      thread.execute(this::emptyFile);
    }
  }

  /** See {@link CheckpointStalls}. */
  public boolean isIopsLimited() {
    return stalls.isIopsLimited(System.nanoTime());
  }

  /** Returns whether the log is open. If not, has it opened for later writes. */
  boolean prepare() {
    if (log == null && marks != null && !isDamaged && isOpening.compareAndSet(false, true)) {
      thread.execute(this::open);
    }
    return log != null;
  }

  private void open() {
    try {
      if (hasFreeSpace() && status.isHealthy() && saveMarks()) {
        if (isFormatRaised) {
          setFormat(false); // the last run's records are about to be overwritten
        }
        log = begin();
        return;
      }
    } catch (IOException e) {
      LOG.warn("{} can't be opened, so small writes are slower: {}", path, e.toString());
      emptyFile(); // the next attempt may get other sectors
    }
    thread.after(OPEN_AGAIN, () -> isOpening.set(false));
  }

  private boolean hasFreeSpace() throws IOException {
    return layer.length(path) > logBytes
        || space.bytesBeyondReserve() >= (long) MIN_FREE_SPACE_FACTOR * logBytes;
  }

  /** Null on a file system where an overwrite takes space: a revocation must never lack it. */
  private @Nullable WriteLog<LoggedWrite> begin() throws IOException {
    ExtentFile file = layer.openInPlace(path);
    if (file == null) {
      return null;
    }
    try (ExtentFile cached = layer.open(path)) {
      int fillerSum = WriteLog.fill(cached, logBytes);
      if (thread.isClosed()) {
        throw new IOException("the store is closing");
      }
      WriteLog<LoggedWrite> begun = new WriteLog<>(file, logBytes, fillerSum, new Accesses());
      setFormat(true);
      return begun;
    } catch (IOException e) {
      try (file) {
        throw e;
      }
    }
  }

  private void setFormat(boolean hasLog) throws IOException {
    isFormatRaised = true; // a change that fails may have been made
    if (hasLog) {
      superblock.require(StoreFeature.WRITE_LOG);
    } else {
      superblock.release(StoreFeature.WRITE_LOG, StoreFeature.FIRST_WRITE_LOG);
    }
    isFormatRaised = hasLog;
  }

  /** Null if the log doesn't take the write. */
  @Nullable LoggedWrite append(LineageLog lineage, LogRecord record, ByteBuffer data) {
    WriteLog<LoggedWrite> open = log;
    if (open == null || !status.isHealthy() || space.wasFull(lineage.mainExtents())) {
      return null;
    }
    LoggedWrite write = new LoggedWrite(lineage, open, record);
    if (!open.append(write, data)) {
      return null;
    }
    waits.logRecord.begin();
    write.written().thenRun(waits.logRecord::end).exceptionally(FaultHandler::endOfChain);
    return write;
  }

  /** Writes an overwrite notice. Completes with false if the log doesn't take it. */
  CompletableFuture<Boolean> appendNotice(LineageLog lineage, LogRecord record) {
    LoggedWrite notice = append(lineage, record, ByteBuffer.allocate(0));
    if (notice == null) {
      return CompletableFuture.completedFuture(false);
    }
    notice.commit();
    return notice.written();
  }

  /** See {@link WriteLog#revoke}. */
  CompletableFuture<IoStatus> revoke(List<LoggedWrite> writes) {
    WriteLog<LoggedWrite> open = log;
    if (open == null) {
      return CompletableFuture.completedFuture(IoStatus.OK);
    }
    // A log that was ended had no records left.
    return open.revoke(writes.stream().filter(write -> write.isIn(open)).toList())
        .thenApply(isDone -> isDone ? IoStatus.OK : failure());
  }

  private IoStatus failure() {
    if (!status.isHealthy()) {
      return IoStatus.MEDIUM_ERROR;
    }
    return thread.isClosed() ? IoStatus.UNAVAILABLE : IoStatus.NO_SPACE;
  }

  /** A slot was given back, so the store may be empty. */
  public void noteFreed() {
    if (log != null) {
      periodic.wake();
    }
  }

  public void noteDeleted(LineageLog lineage) {
    if (lineage.wasUsed()) {
      hasDeletedData = true;
    }
    noteFreed();
  }

  /** Returns whether there is more to do later. */
  public synchronized boolean maintain() {
    boolean hasRecords = checkpoint();
    WriteLog<LoggedWrite> open = log;
    if (open != null
        && status.isHealthy()
        && (hasDeletedData
            || lineages.all().stream().noneMatch(each -> each.target().hasSlots()))) {
      if (!open.endIfEmpty()) {
        return true;
      }
      log = null;
      try {
        open.close(CLOSE_TIMEOUT);
        setFormat(false);
        emptyFile();
      } catch (IOException e) {
        LOG.warn("{} could not be closed", path, e);
      }
      isOpening.set(false);
    }
    return hasRecords;
  }

  private void emptyFile() {
    try {
      if (!isFormatRaised) {
        hasDeletedData = false;
        layer.empty(path);
      }
    } catch (IOException e) {
      LOG.warn("{} can't be emptied, and keeps data of hosts: {}", path, e.toString());
    }
  }

  /** Blocks. Returns whether another checkpoint is needed. */
  public synchronized boolean checkpoint() {
    WriteLog<LoggedWrite> open = log;
    if (open == null || !status.isHealthy()) {
      return false;
    }
    open.commit(); // in case the loop that was to do so is blocked
    WriteLog.Settled<LoggedWrite> settled = open.settled();
    stalls.checkpointBegan(System.nanoTime());
    CompletableFuture<IoStatus> synced =
        syncAll(settled.entries().stream().map(LoggedWrite::lineage).distinct().toList());
    if (saveMarks() && synced.join() == IoStatus.OK && open.retire(settled)) {
      settled.entries().forEach(write -> write.lineage().forget(write));
      if (!settled.entries().isEmpty()) {
        isHurried.set(false);
      }
    }
    stalls.checkpointEnded(settled.entries().size(), System.nanoTime());
    return open.usedBytes() > 0;
  }

  /** Completes with a failure, if there is any. */
  static CompletableFuture<IoStatus> syncAll(Collection<LineageLog> lineages) {
    CompletableFuture<IoStatus> all = CompletableFuture.completedFuture(IoStatus.OK);
    for (LineageLog lineage : lineages) {
      CompletableFuture<IoStatus> synced = new CompletableFuture<>();
      lineage.sync(synced::complete);
      all = all.thenCombine(synced, (before, its) -> before == IoStatus.OK ? its : before);
    }
    return all;
  }

  private boolean saveMarks() {
    Marks ofLedger = marks;
    try {
      if (ofLedger != null) {
        ofLedger.save();
      }
      return ofLedger != null;
    } catch (IOException e) {
      LOG.debug("{} keeps its records until their marks can be saved", path, e);
      return false;
    }
  }

  /** Takes no more writes, and ends the threads. */
  public void stop() {
    thread.close();
    thread.awaitEnd(CLOSE_TIMEOUT);
    WriteLog<LoggedWrite> open = log;
    try {
      if (open != null) {
        open.close(CLOSE_TIMEOUT);
      }
    } catch (IOException e) {
      LOG.warn("{} could not be closed", path, e);
    }
  }

  /** Drops all records, once the store has synced everything for the last time. */
  public void lowerFormat() throws IOException {
    if (isFormatRaised && !isDamaged && status.isHealthy() && saveMarks()) {
      setFormat(false);
      emptyFile();
    }
  }

  private final class Accesses implements WriteLog.Owner {
    @Override
    public void callOnLoop(Runnable call, Runnable otherwise) {
      inline.callOnLoop(path, call, otherwise);
    }

    @Override
    public void wrote(long nanos) {
      syncer.count(nanos);
      stalls.logWrote(nanos);
      periodic.wake();
      WriteLog<LoggedWrite> open = log;
      if (open != null && open.usedBytes() > logBytes / 2 && isHurried.compareAndSet(false, true)) {
        thread.execute(StoreLog.this::checkpoint);
      }
    }

    @Override
    public void failed(Throwable failure) {
      syncer.failed(failure);
    }
  }
}
