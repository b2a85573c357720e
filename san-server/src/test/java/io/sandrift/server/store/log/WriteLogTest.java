package io.sandrift.server.store.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.fault.ExpectedFault;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class WriteLogTest {
  private static final int LONG = 64 << 10;
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private WriteLog<Entry> log;
  private final Queue<Runnable> calls = new ConcurrentLinkedQueue<>();
  private final Queue<CompletableFuture<Boolean>> begun = new ConcurrentLinkedQueue<>();
  private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
  private final AtomicInteger blockingWrites = new AtomicInteger();
  private volatile boolean hasLoop;

  @BeforeEach
  void open() throws Exception {
    log = new WriteLog<>(slowFile(), 8 << 20, 0, new Store());
    blockingWrites.set(0);
  }

  @AfterEach
  void close() throws Exception {
    begun.forEach(access -> access.complete(true));
    log.close(LIMIT);
  }

  @Test
  void longWritesStayOutOfASlowLogThatTheyHaveCrowded() throws Exception {
    assertThat(write(1, LONG)).isEqualTo(1);
    assertThat(write(3, LONG)).isEqualTo(2);

    assertThat(write(1, LONG)).as("long").isZero();
    assertThat(write(1, 4096)).as("short").isEqualTo(1);
  }

  @Test
  void aLoopEndsTheAccessThatItHasBegun() {
    Entry entry = append();
    beginOnLoop();

    assertThat(entry.written()).isNotDone();
    begun.remove().complete(true);

    assertThat(entry.written()).isCompletedWithValue(true);
    assertThat(blockingWrites).hasValue(0);
  }

  @Test
  void recordsThatArriveDuringAnAccessShareTheNext() {
    Entry first = append();
    beginOnLoop();
    List<Entry> later = List.of(append(), append());
    log.commit();
    assertThat(calls).isEmpty();

    begun.remove().complete(true);

    assertThat(later).noneMatch(entry -> entry.written().isDone());
    calls.remove().run();
    begun.forEach(access -> access.complete(true));
    later.forEach(entry -> assertThat(entry.written()).succeedsWithin(LIMIT).isEqualTo(true));
    assertThat(later.get(0).position)
        .isGreaterThan(first.position)
        .isEqualTo(later.get(1).position);
  }

  @Test
  void theThreadRepeatsAnAccessThatTheKernelHasRefused() {
    Entry entry = append();
    beginOnLoop();

    begun.remove().complete(false);

    assertThat(entry.written()).succeedsWithin(LIMIT).isEqualTo(true);
    assertThat(blockingWrites).hasValue(1);
  }

  @Test
  void anAccessThatTheDiskHasFailedIsNotRepeated() {
    Entry entry = append();
    beginOnLoop();

    begun.remove().completeExceptionally(new IOException("Input/output error"));

    assertThat(entry.written()).succeedsWithin(LIMIT).isEqualTo(false);
    assertThat(failures).singleElement().isInstanceOf(IOException.class);
    assertThat(blockingWrites).hasValue(0);
  }

  @Test
  void aSlowDiskIsLeftToTheThread() throws Exception {
    write(1, 4096);
    Entry entry = append();

    beginOnLoop();

    assertThat(begun).isEmpty();
    assertThat(entry.written()).succeedsWithin(LIMIT).isEqualTo(true);
  }

  @Test
  void theFileStaysOpenUntilALoopsAccessHasEnded() throws Exception {
    append();
    beginOnLoop();
    Entry next = append();
    hasLoop = false;
    FutureTask<?> closing =
        new FutureTask<>(
            () -> {
              log.close(Duration.ofMinutes(1));
              return null;
            });
    Thread closer = new Thread(closing);

    closer.start();
    await().until(() -> closing.isDone() || closer.getState() == Thread.State.WAITING);

    assertThat(closing).isNotDone();
    begun.remove().complete(true);
    assertThat(closing).succeedsWithin(LIMIT);
    assertThat(next.written()).isCompletedWithValue(true);
  }

  @Test
  @ExpectedFault("would retire a record that isn't settled")
  void aCheckpointThatWouldRetireAnUnsettledRecordLeavesItAndEndsTheLogging() {
    Entry entry = append();
    log.commit();
    entry.written().join();
    entry.isSettled = true;
    WriteLog.Settled<Entry> settled = log.settled();
    entry.isSettled = false;
    long used = log.usedBytes();

    assertThat(log.retire(settled)).isFalse();

    assertThat(log.usedBytes()).isEqualTo(used);
    assertThat(log.append(new Entry(4096), ByteBuffer.allocate(4096))).isFalse();
    assertThat(log.revoke(List.of(entry))).succeedsWithin(LIMIT).isEqualTo(true);
  }

  @Test
  @ExpectedFault("would retire other records")
  void aCheckpointRetiresNoRecordThatItHasNotSynced() {
    Entry entry = append();
    entry.isSettled = true;
    log.commit();
    entry.written().join();
    WriteLog.Settled<Entry> settled = log.settled();

    assertThat(log.retire(new WriteLog.Settled<>(List.of(), settled.end(), settled.endSum())))
        .isFalse();
  }

  private void beginOnLoop() {
    hasLoop = true;
    log.commit();
    calls.remove().run();
  }

  private Entry append() {
    Entry entry = new Entry(4096);
    assertThat(log.append(entry, ByteBuffer.allocate(4096))).isTrue();
    return entry;
  }

  /** Writes one batch, and returns how many of the writes it took. */
  private int write(int count, int bytes) throws Exception {
    List<Entry> taken;
    // The log's thread, which may still be awake, must not take a part of them.
    synchronized (log) {
      taken =
          Stream.generate(() -> new Entry(bytes))
              .limit(count)
              .filter(entry -> log.append(entry, ByteBuffer.allocate(bytes)))
              .toList();
    }
    log.commit();
    for (Entry entry : taken) {
      assertThat(entry.written().get(30, TimeUnit.SECONDS)).isTrue();
    }
    return taken.size();
  }

  /** Takes as long for each access as a busy hard disk, and keeps nothing. */
  private ExtentFile slowFile() {
    return (ExtentFile)
        Proxy.newProxyInstance(
            ExtentFile.class.getClassLoader(),
            new Class<?>[] {ExtentFile.class},
            (file, method, arguments) -> {
              if (method.getName().equals("beginDurableWrite")) {
                CompletableFuture<Boolean> access = new CompletableFuture<>();
                begun.add(access);
                return access;
              }
              blockingWrites.addAndGet(method.getName().equals("write") ? 1 : 0);
              TimeUnit.MILLISECONDS.sleep(30);
              return null;
            });
  }

  private static final class Entry extends LogEntry {
    boolean isSettled;

    Entry(int bytes) {
      super(
          new LogRecord(
              new VolumeId(new UUID(0, 1)), View.PLAIN, 0, 0, bytes, LogRecord.Grains.NONE));
    }

    @Override
    protected void prefetch() {}

    @Override
    protected boolean isSettled() {
      return isSettled;
    }
  }

  private final class Store implements WriteLog.Owner {
    @Override
    public void callOnLoop(Runnable call, Runnable otherwise) {
      if (hasLoop) {
        calls.add(call);
      } else {
        otherwise.run();
      }
    }

    @Override
    public void wrote(long nanos) {}

    @Override
    public void failed(Throwable failure) {
      failures.add(failure);
    }
  }
}
