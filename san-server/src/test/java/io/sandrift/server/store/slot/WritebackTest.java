package io.sandrift.server.store.slot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class WritebackTest {
  private static final int REGION = WritebackEstimate.REGION_BYTES;

  private final List<Long> written = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Exception> failure = new CompletableFuture<>();
  private final Writeback writeback = new Writeback(Duration.ofSeconds(1), failure::complete);
  private final Thread thread = new Thread(writeback);
  private volatile boolean isDiskBroken;
  private final WritebackEstimate file =
      writeback.add(
          (ExtentFile)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {ExtentFile.class},
                  (proxy, method, arguments) -> {
                    if (isDiskBroken) {
                      throw new IOException("Input/output error");
                    }
                    if (method.getName().equals("startWriteback")) {
                      written.add((Long) arguments[0] / REGION);
                    }
                    return null;
                  }));

  @AfterEach
  void stop() throws Exception {
    writeback.stop();
    thread.join();
  }

  @Test
  void scatteredWritesWakeWritebackAndThenItSleepsAgain() {
    thread.start();
    await().until(() -> thread.getState() == Thread.State.WAITING);

    for (int i = 0; i < Writeback.MIN_BACKLOG; i++) {
      file.wrote(i % 64L * REGION, 4096);
    }

    await().until(() -> written.size() == 64 && thread.getState() == Thread.State.WAITING);
  }

  @Test
  void aHotRegionWaitsUntilItHasCooled() throws Exception {
    fill(2);
    for (int i = 0; i < 6; i++) {
      file.cool();
    }
    fill(1);

    writeback.sweep();

    assertThat(written).containsExactly(1L);
  }

  @Test
  void hotRegionsAreWrittenTooWhenTheDiskIsBehind() throws Exception {
    fill(100);
    assertThat(writeback.isBehind()).isTrue();

    writeback.sweep();

    assertThat(writeback.isBehind()).isFalse();
  }

  @Test
  void aSyncLeavesNothingToDo() throws Exception {
    fill(100);
    file.clear();

    writeback.sweep();

    assertThat(written).isEmpty();
  }

  @Test
  void aHeldWriteContinuesThoughTheDiskTakesNothing() {
    AtomicBoolean hasBegun = new AtomicBoolean();
    fill(100);

    writeback.hold(4096, () -> hasBegun.set(true));

    await().untilTrue(hasBegun);
  }

  @Test
  void aFailureOfTheDiskIsReportedAndHoldsNoWrites() throws Exception {
    isDiskBroken = true;
    fill(100);

    thread.start();

    assertThat(failure.get(20, TimeUnit.SECONDS)).hasMessage("Input/output error");
    assertThat(writeback.isBehind()).isFalse();
  }

  private void fill(int regions) {
    for (long region = 0; region < regions; region++) {
      file.wrote(region * REGION, REGION);
    }
  }
}
