package io.sandrift.server.store.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.store.file.FileLayer.ExtentFile;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class WriteLogTest {
  private static final int LONG = 64 << 10;

  @Test
  void longWritesStayOutOfASlowLogThatTheyHaveCrowded() throws Exception {
    WriteLog<Entry> log = new WriteLog<>(slowFile(), 8 << 20, new Deaf());
    try {
      assertThat(write(log, 1, LONG)).isEqualTo(1);
      assertThat(write(log, 3, LONG)).isEqualTo(2);

      assertThat(write(log, 1, LONG)).as("long").isZero();
      assertThat(write(log, 1, 4096)).as("short").isEqualTo(1);
    } finally {
      log.close(Duration.ofSeconds(30));
    }
  }

  /** Writes one batch, and returns how many of the writes it took. */
  private static int write(WriteLog<Entry> log, int count, int bytes) throws Exception {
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
  private static ExtentFile slowFile() {
    return (ExtentFile)
        Proxy.newProxyInstance(
            ExtentFile.class.getClassLoader(),
            new Class<?>[] {ExtentFile.class},
            (file, method, arguments) -> {
              TimeUnit.MILLISECONDS.sleep(30);
              return null;
            });
  }

  private static final class Entry extends LogEntry {
    Entry(int bytes) {
      super(
          new LogRecord(
              new VolumeId(new UUID(0, 1)), View.PLAIN, 0, 0, bytes, LogRecord.Grains.NONE));
    }

    @Override
    protected void prefetch() {}

    @Override
    protected boolean isSettled() {
      return false;
    }
  }

  private static final class Deaf implements WriteLog.Listener {
    @Override
    public void wrote(long nanos) {}

    @Override
    public void failed(Throwable failure) {}
  }
}
