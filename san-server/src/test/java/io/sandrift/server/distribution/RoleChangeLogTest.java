package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.FreshZooKeeper;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("M6")
@Tag("I2")
@Timeout(120)
class RoleChangeLogTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final ExecutorService otherThread = Executors.newSingleThreadExecutor();

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private final CuratorFramework zookeeper = ENSEMBLE.client();

  @AfterEach
  void stop() throws Exception {
    thread.shutdownNow();
    otherThread.shutdownNow();
  }

  @Test
  void theHistoryOutlivesTheServersThatAreInIt() throws Exception {
    try (RoleChangeLog first = started(thread)) {
      first.add(master(1));
      first.add(master(2));
      finish(thread);
    }
    try (RoleChangeLog later = started(otherThread)) {
      Awaitility.await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(times(later)).containsExactly(2L, 1L));
      assertThat(later.newest(1)).containsExactly(master(2));
    }
  }

  @Test
  void twoConcurrentEntriesAreBothRecorded() throws Exception {
    try (RoleChangeLog one = started(thread);
        RoleChangeLog other = started(otherThread)) {
      one.add(master(1));
      other.add(master(2));
      Awaitility.await()
          .atMost(TIMEOUT)
          .untilAsserted(() -> assertThat(times(one)).containsExactlyInAnyOrder(1L, 2L));
    }
  }

  @Test
  void aFullLogDropsItsOldestEntries() throws Exception {
    int most = RoleChangeLog.MAX_ENTRIES;
    try (RoleChangeLog history = started(thread)) {
      IntStream.rangeClosed(1, most + 2).forEach(at -> history.add(master(at)));
      Awaitility.await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> assertThat(times(history)).hasSize(most).startsWith(most + 2L).endsWith(3L));
    }
  }

  private RoleChangeLog started(Executor waiting) {
    RoleChangeLog designations = new RoleChangeLog(zookeeper, waiting);
    designations.start();
    return designations;
  }

  private static void finish(ExecutorService thread) throws InterruptedException {
    thread.shutdown();
    assertThat(thread.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
  }

  private static List<Long> times(RoleChangeLog designations) {
    return designations.newest(Integer.MAX_VALUE).stream().map(Assignment::atMillis).toList();
  }

  private static Assignment master(long at) {
    return new Assignment(
        at,
        Assignment.Kind.MASTER,
        "",
        "",
        "",
        "",
        "server-1",
        "server-2",
        "election",
        "server-2",
        "server-2 won the election",
        Map.of("epoch", 1.0),
        "");
  }
}
