package io.sandrift.server.replication.disks;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.EndListener;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.replication.ledger.ReplicaMetadataStore;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.LineageStore;
import io.sandrift.server.store.StoreOpener;
import io.sandrift.server.store.StoreOptions;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.RunRecord;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.space.StoreUsage;
import io.sandrift.volume.balance.Standing;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * An open disk of this server, with its health state. It opens, recovers and closes the disk's
 * store, replica metadata and write log. Thread-safe.
 *
 * <p>The first disk is the data directory. It also holds the saved catalog, so its health is the
 * server's, and here it always counts as working. An added disk has its own health state, and no
 * event loop waits for it.
 *
 * <pre>
 *   open ─▶ WORKING ◀──▶ FAILED       each of the two ──a sync fails──▶ SYNC_FAILED
 *              ▲           ▲                                                ▲
 *              └──▶ HUNG ◀─┴────────────────────────────────────────────────┘       any ─▶ GONE
 * </pre>
 *
 * <p>Any other transition is a bug. The disk then keeps its state, and stays out of use.
 */
public final class Disk implements AutoCloseable {
  /** The number of the data directory. */
  public static final int FIRST = 0;

  private static final long POLL_MILLIS = 100;
  private static final long CALL_TIMEOUT_NANOS = Duration.ofMinutes(3).toNanos();

  /** Whether a disk can be used. */
  public enum State {
    WORKING,
    /** I/O is in flight, and none of it completes. */
    HUNG,
    /** All recent I/O has failed, or the file system has shut down. That may pass. */
    FAILED,
    /** A sync has failed, so writes may be lost. Only reopening the disk clears this state. */
    SYNC_FAILED,
    /** The disk isn't at its path any more, or is being closed. */
    GONE;

    public boolean hasFailed() {
      return this == FAILED || this == SYNC_FAILED;
    }

    boolean mayBecome(State next) {
      return switch (this) {
        case WORKING, HUNG, FAILED -> true;
        case SYNC_FAILED -> next == HUNG || next == GONE;
        case GONE -> false;
      };
    }
  }

  private final int number;
  private final ExtentStore store;
  private final ReplicaMetadataStore ledger;
  private final Worker thread;
  private final Set<OwnRead> reads = ConcurrentHashMap.newKeySet();
  private volatile State state = State.WORKING;
  private volatile String foundClass = DiskClass.SSD;
  private volatile Standing standing = Standing.NORMAL;
  private volatile StoreUsage usage = new StoreUsage(0, 0, 0);

  public Disk(int number, ExtentStore store, ReplicaMetadataStore ledger) {
    this.number = number;
    this.store = store;
    this.ledger = ledger;
    this.thread = new Worker("disk-" + number);
  }

  public static Disk open(int number, Path directory, StoreOptions options) throws StoreException {
    return open(number, new StoreOpener(directory, options));
  }

  /**
   * Opens a store with its ledger, or makes them, and recovers from the last run. What that has
   * lost must be reported before a copy is served; see {@code DiskLosses}.
   */
  public static Disk open(int number, StoreOpener opener) throws StoreException {
    FileLayer files = opener.layer();
    // It is inside the store's directory, so that the two are emptied, moved and restored together.
    Path path = opener.directory().resolve("ledger");
    ExtentStore store =
        opener.open(
            id -> Files.exists(path) && ReplicaMetadataStore.hasNotedFailedSync(files, path, id));
    ReplicaMetadataStore ledger = null;
    try {
      Files.createDirectories(path);
      DurableFiles.syncDirectory(opener.directory());
      String id = store.id();
      RunRecord run = store.run();
      ReplicaMetadataStore.Store described =
          new ReplicaMetadataStore.Store(
              id, store.volumes(), store::isHealthy, run.hasUnreportedLoss(), store.waits().sync);
      ledger = ReplicaMetadataStore.open(files, path, described, run.cacheId());
      store.log().start(ledger.loggedMarks());
      return new Disk(number, store, ledger);
    } catch (IOException | RuntimeException e) {
      FaultHandler.reportIfBug("Opening " + path, e);
      if (ledger != null) {
        ledger.close();
      }
      store.close();
      throw new StoreException("the ledger in " + path + " can't be opened: " + e, e);
    }
  }

  public int number() {
    return number;
  }

  public boolean isFirst() {
    return number == FIRST;
  }

  public ExtentStore store() {
    return store;
  }

  public ReplicaMetadataStore ledger() {
    return ledger;
  }

  public State state() {
    return state;
  }

  String foundClass() {
    return foundClass;
  }

  /** Sets the detected disk class, which applies unless an administrator names one. */
  public void setFoundClass(String found) {
    foundClass = found;
  }

  public Standing standing() {
    return standing;
  }

  public void setStanding(Standing now) {
    standing = now;
  }

  public boolean isSlow() {
    return standing != Standing.NORMAL;
  }

  public boolean isWorking() {
    return state == State.WORKING;
  }

  /** Whether requests end, if only with errors. */
  public boolean answers() {
    State now = state;
    return now == State.WORKING || now.hasFailed();
  }

  /**
   * The state that the disk should have now. Never waits for the disk.
   *
   * @param isUnmounted whether it is no longer mounted at its path
   */
  public State judge(boolean isUnmounted) {
    if (store.health().isHung()) {
      return State.HUNG;
    } else if (isUnmounted) {
      return State.GONE;
    }
    boolean hasFailed = store.health().hasFailed(); // first, since a failed sync counts there too
    if (!store.isHealthy()) {
      return State.SYNC_FAILED;
    }
    return hasFailed ? State.FAILED : State.WORKING;
  }

  void setState(State now) {
    if (now != state && !state.mayBecome(now)) {
      FaultHandler.report(
          "Changing the state of disk " + number,
          new IllegalStateException("it is " + state + ", and can't become " + now));
      return;
    }
    state = now;
    if (!answers()) {
      reads.forEach(OwnRead::abandon);
    }
  }

  /** The space of the disk. Of an added disk, as of the last {@link #measure}. */
  public StoreUsage usage() {
    if (isFirst()) {
      measure();
    }
    return usage;
  }

  /** Asks the file system for its space. Blocks. */
  public void measure() {
    try {
      usage = store.usageOnDisk();
    } catch (IOException e) {
      // Keep the last measurement, which is better than none.
      return;
    }
  }

  /**
   * Runs work on this disk's own thread, and waits for it unless the disk hangs. Abandoned work may
   * still run, but before any later work.
   */
  public <T> T call(Callable<T> work) throws StoreException {
    CompletableFuture<T> result = thread.submit(work);
    long deadline = System.nanoTime() + CALL_TIMEOUT_NANOS;
    try {
      while (true) {
        try {
          return result.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
          if (!answers() || System.nanoTime() - deadline > 0) {
            result.cancel(false);
            throw new StoreException("a disk doesn't answer", e);
          }
        }
      }
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      throw new StoreException(String.valueOf(cause.getMessage()), cause);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StoreException("interrupted while waiting for a disk", e);
    }
  }

  /** As {@link #call}, but the first disk is used on the calling thread. */
  <T> T use(Work<T> work) throws StoreException {
    return isFirst() ? work.run() : call(work::run);
  }

  interface Work<T> {
    T run() throws StoreException;
  }

  /** Reads for a primary. If an added disk hangs, the read ends with MOVED or BUFFER_LOST. */
  public void read(LineageStore extents, BlockRequest request) {
    if (isFirst()) {
      store.health().watch().read(extents, request);
    } else {
      new OwnRead(request).begin(extents);
    }
  }

  /** Takes no more work. Doesn't block. */
  public void stop() {
    thread.close();
  }

  /**
   * Blocks, as long as the disk hangs. The ledger comes last: it notes that the store has closed.
   */
  @Override
  public void close() {
    stop();
    try (ledger) {
      store.close();
      ledger.closeAfterStore();
    }
  }

  /**
   * A read that may outlast its request. So it needs a buffer of its own, or one that it may keep.
   */
  private final class OwnRead implements EndListener {
    private final BlockRequest request;
    private final boolean isInPlace;

    OwnRead(BlockRequest request) {
      this.request = request;
      this.isInPlace = request.mayLoseBuffer();
    }

    void begin(LineageStore extents) {
      int length = request.length();
      ByteBuf buffer =
          isInPlace
              ? request.buffer().retain()
              : ByteBufAllocator.DEFAULT.directBuffer(length, length);
      BlockRequest own =
          new BlockRequest(
              BlockRequest.Operation.READ,
              request.unit(),
              request.offset(),
              buffer,
              isInPlace ? request.index() : 0,
              length,
              this);
      own.setView(request.view());
      own.setViewNumber(request.viewNumber());
      own.setReportsUnverified(request.reportsUnverified());
      reads.add(this);
      if (answers()) {
        store.health().watch().read(extents, own);
      } else {
        own.end(IoStatus.MOVED);
      }
    }

    void abandon() {
      if (reads.remove(this)) {
        request.end(isInPlace ? IoStatus.BUFFER_LOST : IoStatus.MOVED);
      }
    }

    @Override
    public void ended(BlockRequest own, IoStatus status) {
      boolean isAwaited = reads.remove(this);
      if (isAwaited && !isInPlace && status == IoStatus.OK) {
        request
            .buffer()
            .nioBuffer(request.index(), own.length())
            .put(own.buffer().nioBuffer(0, own.length()));
      }
      own.buffer().release();
      if (isAwaited) {
        request.end(status);
      }
    }
  }
}
