package io.sandrift.load.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("S12")
@Timeout(120)
@Tag("gate")
class ConnectionGateTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @Test
  void aRequestWaitsUntilTheCheckHasPassedWithTheClientsOwnRights() throws Exception {
    Identity user = new Identity(Identity.Scheme.DIGEST, "sandrift", "a password");
    AtomicReference<ConnectionGate.Check> check = new AtomicReference<>();
    ConnectionGate gate = new ConnectionGate(() -> Optional.ofNullable(check.get()));
    AtomicInteger checks = new AtomicInteger();
    AtomicBoolean isCurrent = new AtomicBoolean();
    AtomicBoolean wasReached = new AtomicBoolean();
    try (TestingServer server = TestZooKeeper.start();
        CuratorFramework client =
            new Ensemble(server.getConnectString(), null, user, false).client(LIMIT, gate)) {
      client.start();
      client.create().forPath("/closed", new byte[0]);
      check.set(
          probe -> {
            wasReached.compareAndSet(false, probe.getData("/closed", false, null).length > 0);
            checks.incrementAndGet();
            return isCurrent.get();
          });
      server.stop();
      await().atMost(LIMIT).until(() -> !client.getZookeeperClient().isConnected());
      CompletableFuture<Integer> written = new CompletableFuture<>();
      client
          .setData()
          .inBackground((unused, event) -> written.complete(event.getResultCode()))
          .forPath("/closed", new byte[1]);

      server.restart();

      await().atMost(LIMIT).until(() -> checks.get() >= 2);
      assertThat(wasReached).isFalse();
      assertThat(client.getZookeeperClient().isConnected()).isFalse();
      isCurrent.set(true);
      assertThat(written.get()).isZero();
    }
  }
}
