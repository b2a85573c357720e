package io.sandrift.server.store.log;

import static io.sandrift.server.store.log.LogHeader.PAGE_BYTES;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.Worker;
import io.sandrift.server.store.file.DiskSpace;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The write-ahead log of one disk: it appends records to a ring in a file, with group commit.
 * Records that arrive during one disk write share the next. Safe for all threads; only one at a
 * time retires records.
 *
 * <p>An event loop that commits submits the disk write asynchronously, and also completes it, so no
 * other thread is woken. Where that isn't possible, the log's own thread writes.
 *
 * <p>Nobody waits for free space in the ring, so two servers' full rings can't block each other: a
 * record that doesn't fit is refused. Each record reserves a page for its revocation, so that
 * always fits.
 *
 * <p>A broken invariant is a bug. The log then keeps its records and accepts no more, so that
 * writes continue without it.
 *
 * <p>See docs/decisions/0020-a-write-log-on-each-disk.md.
 */
public final class WriteLog<E extends LogEntry> {

  /** Longer writes stay out of a long batch: there, writing them twice costs more than a sync. */
  private static final int SHORT_WRITE_BYTES = 16 << 10;

  private static final int LONG_BATCH_BYTES = 128 << 10;

  /** They then stay out for the time of so many batches: a mix of both paths pays for both. */
  private static final int CROWDED_BATCHES = 200;

  private static final long LONGEST_CROWDED_NANOS = Duration.ofSeconds(10).toNanos();

  /** After a batch has lacked space, writes do without the log for so long. */
  private static final Duration NO_SPACE_BACKOFF = Duration.ofMinutes(1);

  /**
   * A slower disk is left to the thread: it gains little, and its full queue would stall a loop.
   */
  private static final long QUICK_NANOS = Duration.ofMillis(5).toNanos();

  /** The store that has the log. */
  public interface Owner {
    /**
     * Has the calling loop make a call after its current iteration. If it can't, the other task
     * runs.
     */
    void callOnLoop(Runnable call, Runnable otherwise);

    /** Told of each access. Must not block. */
    void wrote(long nanos);

    /** The log takes nothing more. */
    void failed(Throwable failure);
  }

  /** The oldest records, which are all settled, and the position and page behind them. */
  public record Settled<E>(List<E> entries, long end, int endSum) {}

  /** A batch on its way to the disk. */
  private record Access<E>(
      List<E> entries, int revocations, LogBatch batch, LogHeader layout, long position) {
    long offset() {
      return layout.offsetOf(position);
    }
  }

  private final ExtentFile file;
  private final Owner owner;
  private final Worker thread = new Worker("store-log");
  private final ByteBuffer headerPage = LogHeader.aligned(PAGE_BYTES);

  /** See {@link LogBatch#checksumOfPage}. Used by the thread that writes a batch. */
  private final int[] pageChecksums;

  // Guarded by this.
  private final Queue<E> inRing = new ArrayDeque<>();
  private final List<E> appended = new ArrayList<>();
  private final Queue<E> toRevoke = new ArrayDeque<>();
  private LogBatch filling = new LogBatch();
  private LogBatch spare = new LogBatch();
  private LogHeader header;
  private long head;
  private int headChecksum;
  private long lastNumber;
  private long reservedBytes;
  private boolean isWriting;
  private CompletableFuture<?> onLoop = CompletableFuture.completedFuture(null);
  private boolean isRefusing;
  private long backoffUntilNanos = System.nanoTime();

  private long crowdedUntilNanos = System.nanoTime();
  private volatile long batchNanos;
  private volatile boolean hasFailed;

  /**
   * Begins an empty log.
   *
   * @param fillerChecksum what {@link #fill} has returned for the file
   */
  public WriteLog(ExtentFile file, int ringBytes, int fillerChecksum, Owner owner)
      throws IOException {
    this.file = file;
    this.owner = owner;
    this.headChecksum = fillerChecksum;
    this.pageChecksums = new int[ringBytes / PAGE_BYTES];
    Arrays.fill(pageChecksums, headChecksum);
    this.header =
        new LogHeader(
            new SecureRandom().nextLong(), ringBytes, 0, LogHeader.State.LIVE, headChecksum);
    if (!header.write(file, headerPage)) {
      throw new DiskSpace.OutOfSpaceException("no space left for the header of the write log");
    }
  }

  /**
   * Writes a log's file in advance, so that no record waits for the file system's journal, and so
   * that what the ring holds is known. All pages get the same random bytes: a failing drive may
   * give zeros or ones.
   *
   * @return the checksum of each page
   */
  public static int fill(ExtentFile file, int ringBytes) throws IOException {
    byte[] page = new byte[PAGE_BYTES];
    ThreadLocalRandom.current().nextBytes(page);
    ByteBuffer filler = ByteBuffer.allocate(LogBatch.MAX_BYTES);
    while (filler.hasRemaining()) {
      filler.put(page);
    }
    long end = LogHeader.fileBytes(ringBytes);
    for (long at = 0; at < end; at += filler.capacity()) {
      file.write(filler.slice(0, (int) Math.min(filler.capacity(), end - at)), at);
    }
    file.sync();
    file.advise(0, end, false);
    return LogBatch.checksumOfPage(filler, 0);
  }

  /** Copies a write into the next batch, unless there is no space. {@link #commit} must follow. */
  public synchronized boolean append(E entry, ByteBuffer data) {
    LogRecord record = entry.record();
    int needed = LogBatch.maxBytesOf(record) + PAGE_BYTES;
    if (isRefusing
        || System.nanoTime() - backoffUntilNanos < 0
        || usedBytes() + needed + LogBatch.MAX_BYTES > header.ringBytes()
        || (record.dataBytes() > SHORT_WRITE_BYTES && !admitLongWrite())
        || !filling.addWrite(lastNumber + 1, record, data)) {
      return false;
    }
    entry.number = ++lastNumber;
    reservedBytes += needed;
    appended.add(entry);
    return true;
  }

  /** A long batch keeps long writes out, and does so for the time of some more batches. */
  private boolean admitLongWrite() {
    long now = System.nanoTime();
    if (filling.length() > LONG_BATCH_BYTES) {
      crowdedUntilNanos = now + Math.min(CROWDED_BATCHES * batchNanos, LONGEST_CROWDED_NANOS);
      return false;
    }
    return now - crowdedUntilNanos >= 0;
  }

  /** What records and their reservations take of the ring. */
  public synchronized long usedBytes() {
    return head - header.tail() + reservedBytes;
  }

  /**
   * Keeps a replay from writing these records. They are revoked in this order.
   *
   * @return completes with whether that is durable
   */
  public CompletableFuture<Boolean> revoke(List<E> entries) {
    List<CompletableFuture<Boolean>> all;
    synchronized (this) {
      all =
          entries.stream()
              .filter(entry -> entry.position >= header.tail())
              .map(this::revocationOf)
              .toList();
    }
    commit();
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
        .thenApply(ended -> all.stream().allMatch(CompletableFuture::join));
  }

  private CompletableFuture<Boolean> revocationOf(E entry) {
    if (entry.revoked == null) {
      entry.revoked = new CompletableFuture<>();
      toRevoke.add(entry);
    }
    return entry.revoked;
  }

  /** Has what was appended written, after the calling loop's current iteration. Doesn't wait. */
  public void commit() {
    if (isDue()) {
      owner.callOnLoop(this::begin, this::handOver);
    }
  }

  private synchronized boolean isDue() {
    return !isWriting && (!appended.isEmpty() || !toRevoke.isEmpty());
  }

  /** Runs in a call of a loop. */
  private void begin() {
    CompletableFuture<?> ended = new CompletableFuture<>();
    Access<E> access = takeForLoop(ended);
    if (access == null) {
      handOver();
      return;
    }
    long began = System.nanoTime();
    // Composed, so that an exception fails the access like a disk's error.
    CompletableFuture.completedFuture(access)
        .thenCompose(its -> file.beginDurableWrite(prepare(its), its.offset()))
        .whenComplete(
            (isWritten, failure) -> {
              if (failure == null && isWritten) {
                noteAccess(access, began, true);
                finish(access, true);
                commit();
              } else {
                onThread(() -> takeOver(access, failure));
              }
            })
        .whenComplete((isWritten, failure) -> ended.complete(null))
        .exceptionally(FaultHandler::endOfChain);
  }

  private synchronized @Nullable Access<E> takeForLoop(CompletableFuture<?> ended) {
    Access<E> access = isRefusing || batchNanos > QUICK_NANOS ? null : take();
    onLoop = access == null ? onLoop : ended;
    return access;
  }

  /** Repeats a loop's access, unless the disk has failed it. */
  private void takeOver(Access<E> access, @Nullable Throwable failure) {
    if (failure != null) {
      fail(Objects.requireNonNullElse(failure.getCause(), failure));
    }
    writeFrom(access);
  }

  private void handOver() {
    if (isDue()) {
      onThread(() -> writeFrom(take()));
    }
  }

  private void onThread(Runnable work) {
    if (!thread.offer(work)) {
      hasFailed = true; // the log is closed, so this only answers those who wait
      work.run();
    }
  }

  private void writeFrom(@Nullable Access<E> first) {
    for (Access<E> access = first; access != null; access = take()) {
      finish(access, !hasFailed && write(access));
    }
  }

  /** Null unless an access is due. The caller must {@link #finish} it. */
  private synchronized @Nullable Access<E> take() {
    if (!isDue()) {
      return null;
    }
    isWriting = true;
    int revocations = 0;
    for (E entry : toRevoke) {
      revocations += filling.addRevocation(entry.number) ? 1 : 0;
    }
    Access<E> access = new Access<>(List.copyOf(appended), revocations, filling, header, head);
    appended.clear();
    filling = spare;
    spare = access.batch;
    filling.clear();
    return access;
  }

  private ByteBuffer prepare(Access<E> access) {
    access.entries.forEach(LogEntry::prefetch);
    return access.batch.seal(access.layout, access.position, pageChecksums);
  }

  /** Blocks. Returns false if the batch lacks space, or the disk has failed. */
  private boolean write(Access<E> access) {
    long began = System.nanoTime();
    boolean isWritten = false;
    try {
      isWritten = LogHeader.writeDurably(file, prepare(access), access.offset());
    } catch (IOException | RuntimeException | Error e) {
      fail(e);
      FaultHandler.reportIfBug("Writing the log", e);
    }
    noteAccess(access, began, isWritten);
    return isWritten;
  }

  private void noteAccess(Access<E> access, long beganNanos, boolean isWritten) {
    access.batch.notePages(access.layout, access.position, pageChecksums, isWritten);
    batchNanos = System.nanoTime() - beganNanos;
    owner.wrote(batchNanos);
  }

  /** Lets the next access begin, and answers those who wait for this one. */
  private void finish(Access<E> access, boolean isDurable) {
    List<CompletableFuture<Boolean>> revoked;
    synchronized (this) {
      revoked = isDurable ? advance(access) : drop(access.entries);
      isWriting = false;
    }
    access.entries.forEach(entry -> entry.noteWritten(isDurable));
    revoked.forEach(each -> each.complete(isDurable));
  }

  /** Returns the revocations that have ended, like the next method. */
  private synchronized List<CompletableFuture<Boolean>> advance(Access<E> written) {
    for (E entry : written.entries) {
      entry.position = head;
      reservedBytes -= LogBatch.maxBytesOf(entry.record());
      inRing.add(entry);
    }
    head = written.layout.after(head, written.batch.length());
    headChecksum = pageChecksums[written.layout.pageOf(head)];
    List<CompletableFuture<Boolean>> ended = new ArrayList<>();
    while (ended.size() < written.revocations) {
      ended.add(revocationOf(toRevoke.remove()));
    }
    return ended;
  }

  /** Later revocations fail too, since they must not overtake those of this batch. */
  private synchronized List<CompletableFuture<Boolean>> drop(List<E> unwritten) {
    backoffUntilNanos = System.nanoTime() + NO_SPACE_BACKOFF.toNanos();
    for (E entry : unwritten) {
      entry.position = -1;
      reservedBytes -= LogBatch.maxBytesOf(entry.record()) + PAGE_BYTES;
    }
    List<CompletableFuture<Boolean>> ended = toRevoke.stream().map(this::revocationOf).toList();
    toRevoke.forEach(entry -> entry.revoked = null);
    toRevoke.clear();
    return ended;
  }

  private void fail(Throwable failure) {
    hasFailed = true;
    synchronized (this) {
      isRefusing = true;
    }
    owner.failed(failure);
  }

  /**
   * What a checkpoint that begins now may retire: the batches before the first unsettled record.
   */
  public synchronized Settled<E> settled() {
    long end =
        inRing.stream()
            .filter(entry -> !entry.isSettled())
            .mapToLong(entry -> entry.position)
            .findFirst()
            .orElse(head);
    // Where a batch was written, no other bytes may pass for the log's end.
    int endSum = end == head ? headChecksum : LogBatch.CHECKSUM_OF_NO_PAGE;
    return new Settled<>(
        inRing.stream().takeWhile(entry -> entry.position < end).toList(), end, endSum);
  }

  /** Drops records whose writes are durable in the store. Blocks; returns false if that failed. */
  public boolean retire(Settled<E> settled) {
    LogHeader next;
    synchronized (this) {
      if (settled.end == header.tail()) {
        return true;
      }
      String flaw = flaw(settled);
      if (flaw != null) {
        if (!isRefusing) {
          FaultHandler.report(
              "The write log", new IllegalStateException("it takes no more writes, since " + flaw));
        }
        isRefusing = true;
        return false;
      }
      next =
          new LogHeader(
              header.salt(), header.ringBytes(), settled.end, header.state(), settled.endSum);
    }
    try {
      if (!next.write(file, headerPage)) {
        return false;
      }
    } catch (IOException e) {
      fail(e);
      return false;
    }
    synchronized (this) {
      header = next;
      settled.entries.forEach(entry -> inRing.remove());
      reservedBytes -= (long) PAGE_BYTES * settled.entries.size();
    }
    return true;
  }

  /** Checks the invariants of a checkpoint. Returns the first that is broken, or null. */
  private @Nullable String flaw(Settled<E> settled) {
    if (settled.end < header.tail() || settled.end > head) {
      return "a checkpoint ends outside the ring's records";
    }
    if (!inRing.stream()
        .takeWhile(entry -> entry.position < settled.end)
        .toList()
        .equals(settled.entries)) {
      return "a checkpoint would retire other records than it has synced";
    }
    if (!settled.entries.stream().allMatch(LogEntry::isSettled)) {
      return "a checkpoint would retire a record that isn't settled";
    }
    return reservedBytes < (long) PAGE_BYTES * inRing.size()
        ? "a record has no space for its revocation"
        : null;
  }

  /** Takes no more writes if it has no record, and returns whether that is so. */
  public synchronized boolean endIfEmpty() {
    boolean isEmpty = usedBytes() == 0 && !isWriting;
    isRefusing |= isEmpty;
    return isEmpty;
  }

  /**
   * Writes what was appended, and closes the file. Later revocations fail. It waits for a hung disk
   * write, which could otherwise land in the ring of the next run.
   */
  public void close(Duration timeout) throws IOException {
    CompletableFuture<?> lastOnLoop;
    synchronized (this) {
      isRefusing = true;
      lastOnLoop = onLoop;
    }
    lastOnLoop.join();
    handOver();
    thread.finish();
    thread.awaitEnd(timeout);
    file.close();
  }
}
