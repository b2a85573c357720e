package io.sandrift.server.store.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D1")
class IoThreadsTest {

  @Test
  void workBeyondTheExtraThreadsIsQueued() throws Exception {
    IoThreads threads = new IoThreads(1);
    Semaphore disk = new Semaphore(0);
    int reads = 2 * IoThreads.MAX_EXTRA_THREADS;
    for (int read = 0; read < reads; read++) {
      threads.executeAtOnce(disk::acquireUninterruptibly);
    }
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> disk.getQueueLength() == IoThreads.MAX_EXTRA_THREADS + 1);

    disk.release(reads);
    threads.shutdown();

    assertThat(threads.awaitEnd(30)).isTrue();
    assertThat(disk.availablePermits()).isZero();
  }
}
