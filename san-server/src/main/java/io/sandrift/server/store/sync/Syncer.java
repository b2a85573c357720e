package io.sandrift.server.store.sync;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.dispatch.IoThreads;
import io.sandrift.server.store.file.Threads;
import io.sandrift.server.store.health.DiskWaits;
import io.sandrift.server.store.index.ExtentIndex;
import io.sandrift.server.store.index.FlushGenerations;
import io.sandrift.server.store.index.IndexDatabase;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.server.store.sync.UnsyncedFiles.Written;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that executes a store's flushes, with group commit. Flushes that arrive during a sync
 * are served together by the next batch: one {@code fdatasync} for each file that any of their
 * volumes wrote to, and one for the index's log, all in parallel. The index's log may become
 * durable before the data, as it always can through the kernel's writeback. Only the end of a
 * {@link FlushGenerations generation} must follow the data, so a batch with new blocks in snapshot
 * layers syncs the index's log afterwards.
 *
 * <p>Volumes share files. So while other volumes have much unsynced data, a batch that changes no
 * extent map syncs only the range from the lowest to the highest slot that its own volumes wrote.
 *
 * <p>Logged writes leave no mark that their checksums may be stale. So their checksums are synced
 * with the data: before the writes' records are retired, and before newer layers become durable,
 * since a replay would then write to those layers instead.
 *
 * <p>An index that is out of space keeps its changes, and the next flush tries again.
 *
 * <p>A failed {@code fdatasync} is final. The kernel has dropped the pages that it couldn't write,
 * and would report success the next time. So from then on every flush of this store fails until it
 * is reopened, and no initiator is told that its data are safe when they may not be.
 */
public final class Syncer implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Syncer.class);

  /**
   * With less of other volumes' data, a sync of the whole file costs no more than one of a part.
   */
  public static final int MANY_FOREIGN_BYTES = 64 << 10;

  /** How many files of the disk are synced at a time, besides those of the threads that ask. */
  private static final int HELPERS = 31;

  /** How long after a flush its sync of the log is recorded. The flushes meanwhile share that. */
  private static final long RECORD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** What a flush of one volume has to look at. */
  public record Volume(
      UnsyncedFiles dirty, FlushGenerations generations, SlotPool mainExtents, SlotPool grains) {}

  private record DataFile(SlotPool slots, int number, boolean isOfSums) {}

  private interface Sync {
    void run() throws IOException;
  }

  private interface IndexStep {
    void run() throws RocksDBException;
  }

  private record FileSync(DataFile file, Sync sync) {}

  private record Flush(Volume volume, boolean withSums, IoCompletion completion) {}

  private final ExtentIndex index;
  private final DiskWaits.Wait waits;
  private final LinkedBlockingQueue<Runnable> requests = new LinkedBlockingQueue<>();
  private final List<Flush> waiting = new ArrayList<>();

  private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final Thread thread = new Thread(this::run, "store-sync");
  private final LongAdder syncs = new LongAdder();
  private final LongAdder syncNanos = new LongAdder();

  private final ExecutorService helpers =
      IoThreads.pool("store-sync-", HELPERS, HELPERS, new LinkedBlockingQueue<>());

  /** A file's lock is held while it is synced, and until its failure is known to all. */
  private final Map<DataFile, Object> fileLocks = new ConcurrentHashMap<>();

  /** The files that the last run may have left dirty, in any volume. The first flush syncs them. */
  private final Map<SlotPool, Set<Integer>> inherited = new ConcurrentHashMap<>();

  private volatile @Nullable Long syncingSince;
  private final Runnable onFailure;
  private volatile @Nullable Throwable firstFailure;
  private volatile boolean isFailed;
  private volatile boolean isClosed;

  /**
   * @param onFailure run by the thread whose sync has failed, once the syncer has started
   */
  public Syncer(ExtentIndex index, DiskWaits.Wait waits, Runnable onFailure) {
    this.onFailure = onFailure;
    this.waits = waits;
    this.index = index;
    thread.setDaemon(true);
  }

  public void start() {
    thread.start();
  }

  /** Called before the start. */
  public void inherit(SlotPool pool, Set<Integer> files) {
    if (!files.isEmpty()) {
      inherited.put(pool, files);
    }
  }

  /** Syncs those files and waits, unless that was done. Returns whether there were any. */
  public boolean syncInherited() throws IOException {
    if (inherited.isEmpty()) {
      return false;
    }
    syncFiles(inherited);
    inherited.clear();
    return true;
  }

  /** Whether a sync has failed, so that all that follow fail too. */
  public boolean isFailed() {
    return isFailed;
  }

  /** Syncs that ended, successful or not. */
  public long syncs() {
    return syncs.sum();
  }

  /** The time that they took, all together. */
  public long syncNanos() {
    return syncNanos.sum();
  }

  /** Whether a sync has been in progress for longer than a busy disk needs. */
  public boolean isStuck() {
    Long since = syncingSince;
    return since != null && System.nanoTime() - since > STUCK_NANOS;
  }

  /** Counts a sync that has ended, or an access of the write log. */
  public void count(long nanos) {
    syncs.increment();
    syncNanos.add(nanos);
  }

  /**
   * Makes durable what the volume has completed so far.
   *
   * @param withSums whether that includes the checksums of logged writes
   */
  public void flush(Volume volume, boolean withSums, IoCompletion completion) {
    // Another flush may have taken the marks of a write, and not its generation.
    boolean isDurable =
        inherited.isEmpty()
            && !volume.generations().hasPending()
            && !(withSums && volume.dirty().hasChecksums())
            && volume.dirty().isDurable();
    if (isClosed) {
      completion.done(IoStatus.UNAVAILABLE);
    } else if (isFailed) {
      // Checked after the dirty marks: a failed sync has cleared them too, without making anything
      // durable.
      completion.done(IoStatus.MEDIUM_ERROR);
    } else if (isDurable) {
      completion.done(IoStatus.OK);
    } else {
      volume.dirty().flushBegan();
      waits.begin();
      enqueue(
          new Flush(
              volume,
              withSums,
              status -> {
                volume.dirty().flushEnded();
                waits.end();
                completion.done(status);
              }));
    }
  }

  private void enqueue(Flush flush) {
    Runnable request = () -> waiting.add(flush);
    requests.add(request);
    if (isClosed && requests.remove(request)) {
      complete(flush, IoStatus.UNAVAILABLE); // the thread may have ended
    }
  }

  private void run() {
    try {
      while (!isClosed || !requests.isEmpty()) {
        serveBatch(requests.take());
        if (index.hasUnrecordedSync() && !isFailed) {
          serveFor(RECORD_NANOS);
          recordSync();
        }
      }
    } catch (InterruptedException e) {
      FaultHandler.report("The thread that syncs a disk", e);
    }
  }

  private void serveFor(long nanos) throws InterruptedException {
    long end = System.nanoTime() + nanos;
    for (long left = nanos; left > 0 && !isClosed; left = end - System.nanoTime()) {
      Runnable request = requests.poll(left, TimeUnit.NANOSECONDS);
      if (request != null) {
        serveBatch(request);
      }
    }
  }

  private void recordSync() {
    try {
      syncingSince = System.nanoTime();
      tryIndex(index::recordSync).ifPresent(e -> LOG.debug("the last sync isn't recorded", e));
    } finally {
      syncingSince = null;
    }
  }

  private void serveBatch(Runnable first) {
    for (Runnable request = first; request != null; request = requests.poll()) {
      request.run();
    }
    List<IoStatus> results = serve(waiting);
    for (int i = 0; i < waiting.size(); i++) {
      complete(waiting.get(i), results.get(i));
    }
    waiting.clear();
  }

  /** Returns the result of each flush. */
  private List<IoStatus> serve(List<Flush> batch) {
    long began = System.nanoTime();
    Set<Volume> mapped = new HashSet<>();
    IoStatus status;
    syncingSince = began;
    try {
      status = sync(batch, mapped);
    } finally {
      syncingSince = null;
    }
    count(System.nanoTime() - began);
    List<IoStatus> results = new ArrayList<>(batch.size());
    for (Flush flush : batch) {
      boolean needsNoSpace = status == IoStatus.NO_SPACE && !mapped.contains(flush.volume);
      results.add(needsNoSpace ? IoStatus.OK : status);
    }
    return results;
  }

  private static void complete(Flush flush, IoStatus status) {
    try {
      flush.completion.done(status);
    } catch (RuntimeException | Error e) {
      FaultHandler.report("A flush's completion", e);
    }
  }

  /**
   * Makes durable what the batch waits for.
   *
   * @param mapped takes in the volumes whose maps have changed; NO_SPACE is for them alone
   */
  private IoStatus sync(List<Flush> batch, Set<Volume> mapped) {
    Map<SlotPool, Written> files = new HashMap<>();
    Map<SlotPool, Written> sums = new HashMap<>();
    long foreignBytes = 0;
    Map<FlushGenerations, Long> ended = new HashMap<>();
    for (Flush flush : batch) {
      Volume volume = flush.volume;
      // Before the marks are taken, so that they stand for all of its writes.
      long generation = volume.generations().end();
      ended.put(volume.generations(), generation);
      files.merge(volume.mainExtents(), volume.dirty().takeFiles(), Written::and);
      files.merge(volume.grains(), volume.dirty().takeGrainFiles(), Written::and);
      if (flush.withSums || generation != FlushGenerations.NONE) {
        sums.merge(volume.mainExtents(), volume.dirty().takeChecksums(), Written::and);
        sums.merge(volume.grains(), volume.dirty().takeGrainChecksums(), Written::and);
      }
      foreignBytes = volume.dirty().bytesOfStore();
      if (volume.dirty().takeMap() || generation != FlushGenerations.NONE) {
        mapped.add(volume);
      }
    }
    try {
      boolean hasNewLengths = syncInherited();
      boolean sparesOthers = mapped.isEmpty() && foreignBytes >= MANY_FOREIGN_BYTES;
      List<FileSync> all = new ArrayList<>();
      files.forEach((slots, written) -> all.addAll(syncsOf(slots, written, sparesOthers)));
      sums.forEach(
          (slots, written) ->
              written.files().stream().forEach(file -> all.add(syncOfChecksums(slots, file))));
      if (mapped.isEmpty() && !hasNewLengths) {
        syncTogether(all);
      } else if (mayLogOvertake(all, ended.values())) {
        syncWithLog(all);
      } else {
        syncTogether(all);
        noteSynced(ended);
        rethrow(tryIndex(index::syncLog));
      }
      // Another thread's sync may have received the write error for this flush's data.
      return isFailed ? IoStatus.MEDIUM_ERROR : IoStatus.OK;
    } catch (IOException e) {
      return IoStatus.MEDIUM_ERROR;
    } catch (RocksDBException e) {
      mapped.forEach(volume -> volume.dirty().markMap());
      return isFailed ? IoStatus.MEDIUM_ERROR : IoStatus.NO_SPACE;
    } catch (RuntimeException | Error e) {
      // Every waiting flush needs an answer, and so do all later ones.
      failed(e);
      FaultHandler.reportIfBug("A sync", e);
      return IoStatus.MEDIUM_ERROR;
    }
  }

  /**
   * Whether the index's log may be synced in parallel with the data. Not if it is to record that a
   * generation is durable, or that a new file exists.
   */
  private boolean mayLogOvertake(List<FileSync> files, Collection<Long> generations) {
    return generations.stream().allMatch(generation -> generation == FlushGenerations.NONE)
        && files.stream()
            .map(FileSync::file)
            .allMatch(file -> index.fileLengths().containsKey(file.slots.name(file.number)));
  }

  private void syncWithLog(List<FileSync> files) throws IOException, RocksDBException {
    CompletableFuture<Optional<RocksDBException>> log =
        CompletableFuture.supplyAsync(() -> tryIndex(index::syncLog), this::onHelper);
    Optional<RocksDBException> failure;
    try {
      syncTogether(files);
    } finally {
      failure = log.join();
    }
    rethrow(failure);
  }

  private List<FileSync> syncsOf(SlotPool slots, Written written, boolean sparesOthers) {
    BitSet files = written.files();
    if (sparesOthers && files.cardinality() == 1) {
      return List.of(
          new FileSync(
              new DataFile(slots, files.nextSetBit(0), false),
              () -> slots.syncSlots(written.firstSlot(), written.lastSlot())));
    }
    return files.stream().mapToObj(file -> syncOf(slots, file)).toList();
  }

  /**
   * Makes files durable, and waits for that. After a failure all flushes fail, whoever requested
   * this sync: clients' data may be among what was lost, and the kernel tells it only once.
   */
  public void syncFiles(Map<SlotPool, Set<Integer>> files) throws IOException {
    List<FileSync> all = new ArrayList<>();
    files.forEach((slots, its) -> its.forEach(file -> all.add(syncOf(slots, file))));
    syncTogether(all);
  }

  private void noteSynced(Map<FlushGenerations, Long> ended) throws RocksDBException {
    for (Map.Entry<FlushGenerations, Long> generation : ended.entrySet()) {
      if (!isFailed) {
        rethrow(tryIndex(() -> generation.getKey().noteSynced(generation.getValue())));
      }
    }
  }

  private static FileSync syncOfChecksums(SlotPool slots, int file) {
    return new FileSync(new DataFile(slots, file, true), () -> slots.syncLoggedWrites(file));
  }

  private FileSync syncOf(SlotPool slots, int file) {
    return new FileSync(
        new DataFile(slots, file, false),
        () -> index.fileSynced(slots.name(file), slots.sync(file)));
  }

  /**
   * Returns once all syncs have ended, also after a failure. Side by side, they share the file
   * system's commits and the device's flushes. The calling thread makes the first.
   */
  private void syncTogether(List<FileSync> all) throws IOException {
    if (all.isEmpty()) {
      return;
    }
    List<CompletableFuture<Void>> others = new ArrayList<>();
    try {
      for (FileSync other : all.subList(1, all.size())) {
        others.add(CompletableFuture.runAsync(() -> syncLocked(other), this::onHelper));
      }
      syncLocked(all.get(0));
    } finally {
      others.forEach(other -> other.exceptionally(thrown -> null).join());
    }
    others.forEach(CompletableFuture::join); // passes a helper's unexpected error on
    if (isFailed) {
      throw new IOException("a sync has failed", firstFailure);
    }
  }

  private void onHelper(Runnable work) {
    try {
      helpers.execute(work);
    } catch (RejectedExecutionException closed) {
      work.run();
    }
  }

  private void syncLocked(FileSync file) {
    synchronized (fileLocks.computeIfAbsent(file.file, first -> new Object())) {
      try {
        if (!isFailed) {
          file.sync.run();
        }
      } catch (IOException e) {
        if (!isFailed) {
          failed(e);
        }
      }
    }
  }

  /**
   * Makes the index durable. A failure is final as in {@link #syncFiles}, except for lack of space.
   */
  public void syncIndex() throws RocksDBException {
    rethrow(tryIndex(index::sync));
  }

  private static void rethrow(Optional<RocksDBException> failure) throws RocksDBException {
    if (failure.isPresent()) {
      throw failure.get();
    }
  }

  private Optional<RocksDBException> tryIndex(IndexStep step) {
    try {
      step.run();
      return Optional.empty();
    } catch (RocksDBException e) {
      if (!IndexDatabase.isNoSpace(e)) {
        failed(e);
      }
      return Optional.of(e);
    }
  }

  /** Also for the checksums, which are synced elsewhere. */
  public void failed(Throwable failure) {
    firstFailure = isFailed ? firstFailure : failure;
    isFailed = true;
    LOG.error(
        "a sync failed: what was written since the last one may be lost. Every flush fails from"
            + " now on; check the disk, then restart the server",
        failure);
    if (thread.getState() != Thread.State.NEW) {
      onFailure.run();
    }
  }

  /** Serves what is waiting, and ends. */
  @Override
  public void close() {
    if (!isClosed) {
      isClosed = true;
      requests.add(() -> {});
      Threads.join(thread);
      helpers.shutdown();
    }
  }
}
