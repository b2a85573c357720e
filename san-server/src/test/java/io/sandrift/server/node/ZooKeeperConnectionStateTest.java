package io.sandrift.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.server.admin.http.Problem;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a request to the admin API gets while ZooKeeper is away. */
class ZooKeeperConnectionStateTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final AtomicLong nanos = new AtomicLong();
  private TestingServer server;
  private CuratorFramework client;
  private ZooKeeperConnectionState state;

  @BeforeEach
  void loseZooKeeper() throws Exception {
    server = TestZooKeeper.start();
    client = CuratorFrameworkFactory.newClient(server.getConnectString(), new RetryOneTime(50));
    client.start();
    client.blockUntilConnected();
    Ensemble managed = new Ensemble(server.getConnectString(), null, null, true, List::of);
    state = new ZooKeeperConnectionState(client, managed, InstantSource.system(), nanos::get);
    server.stop();
    await().atMost(TIMEOUT).until(() -> state.awaySince().isPresent());
  }

  @AfterEach
  void stop() throws Exception {
    state.close();
    client.close();
    server.close();
  }

  @Test
  void aRequestWaitsForAShortInterruptionToEnd() throws Exception {
    // The wait then outlasts the reconnection on the busiest machine.
    nanos.set(-TIMEOUT.toNanos());
    FutureTask<Void> request = new FutureTask<>(state::require, null);
    Thread thread = new Thread(request);
    thread.start();
    await().atMost(TIMEOUT).until(() -> thread.getState() == Thread.State.WAITING);

    server.restart();

    assertThat(request).succeedsWithin(TIMEOUT);
  }

  @Test
  void aRequestIsRefusedWhenTheInterruptionOutlastsItsWait() {
    nanos.set(ZooKeeperConnectionState.SHORT_INTERRUPTION.minusMillis(20).toNanos());

    assertThatThrownBy(state::require)
        .isInstanceOf(Problem.class)
        .hasMessageContaining("start sandrift-zookeeper")
        .hasMessageNotContaining("--new-ensemble");
  }

  @Test
  void aNewEnsembleIsSuggestedAfterMinutes() {
    nanos.set(Duration.ofMinutes(5).toNanos());

    assertThatThrownBy(state::require).hasMessageContaining("cluster recover --new-ensemble");
  }
}
