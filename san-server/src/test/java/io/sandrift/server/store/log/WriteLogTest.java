package io.sandrift.server.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.store.file.FileLayer.ExtentFile;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

@Tag("S11")
class WriteLogTest {
  private static final int LONG = 64 << 10;
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private WriteLog<Entry> log;
  private volatile Executable inNextAccess = () -> {};

  @BeforeEach
  void open() throws Exception {
    log = new WriteLog<>(slowFile(), 8 << 20, 0, new Deaf());
  }

  @AfterEach
  void close() throws Exception {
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
  void aLoneCommitLeavesTheAnswerToItsCaller() {
    Entry entry = append();

    Runnable rest = log.commitHere();
    assertThat(entry.written()).isNotDone();
    rest.run();
    assertThat(entry.written()).isCompletedWithValue(true);
  }

  @Test
  void twoRecordsGoToTheLogsThread() {
    append();
    var writer = append().written().thenApply(any -> Thread.currentThread().getName());

    log.commitHere().run();

    assertThat(writer).succeedsWithin(LIMIT).asString().startsWith("store-log");
  }

  @Test
  void aRecordThatArrivesDuringALoneCommitNeedNotWaitForItsAnswer() {
    Entry first = append();
    Entry second = new Entry(4096);
    inNextAccess =
        () -> {
          log.append(second, ByteBuffer.allocate(4096));
          log.commitHere().run();
        };

    log.commitHere();

    assertThat(second.written()).succeedsWithin(LIMIT).isEqualTo(true);
    assertThat(second.position).isGreaterThan(first.position);
  }

  @Test
  void aLoneCommitThatFailsIsNotDurable() {
    Entry entry = append();
    inNextAccess =
        () -> {
          throw new IOException("Input/output error");
        };

    log.commitHere().run();

    assertThat(entry.written()).isCompletedWithValue(false);
  }

  @Test
  void aCheckpointThatWouldRetireAnUnsettledRecordLeavesItAndEndsTheLogging() {
    Entry entry = append();
    log.commitHere().run();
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
  void aCheckpointRetiresNoRecordThatItHasNotSynced() {
    append().isSettled = true;
    log.commitHere().run();
    WriteLog.Settled<Entry> settled = log.settled();

    assertThat(log.retire(new WriteLog.Settled<>(List.of(), settled.end(), settled.endSum())))
        .isFalse();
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
              TimeUnit.MILLISECONDS.sleep(30);
              Executable action = inNextAccess;
              inNextAccess = () -> {};
              action.execute();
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

  private static final class Deaf implements WriteLog.Listener {
    @Override
    public void wrote(long nanos) {}

    @Override
    public void failed(Throwable failure) {}
  }
}
