package io.sandrift.server.node;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.server.node.member.JoinClient;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.MachineSettings;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.NodeSettings;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for the first connection to ZooKeeper while a server starts. If Sandrift manages the
 * ensemble, it waits for a quorum until the server is stopped, because the machines of a cluster
 * boot in any order. With any other ZooKeeper, a timeout may mean a wrong setting, and fails the
 * start.
 */
final class ZooKeeperWait {
  private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperWait.class);
  private static final int ATTEMPT_SECONDS = 15;

  private final CountDownLatch stopping;
  private volatile boolean isWaiting;

  ZooKeeperWait(CountDownLatch stopping) {
    this.stopping = stopping;
  }

  /** Whether the server waits, or was stopped while it did. On any thread. */
  boolean isWaiting() {
    return isWaiting;
  }

  /** Starts the client, and returns once it is connected. */
  void connect(NodeSettings settings, Ensemble ensemble, CuratorFramework client)
      throws SetupException {
    client.start();
    isWaiting = true;
    long beganNanos = System.nanoTime();
    try {
      while (!tryConnect(client)) {
        Optional<String> obstacle = obstacle(settings, ensemble);
        if (obstacle.isPresent()) {
          throw new SetupException(obstacle.get());
        }
        LOG.info(
            "Waiting for a majority of ZooKeeper's voters: {}",
            ZooKeeperConnectionState.quorumAdvice(
                Duration.ofNanos(System.nanoTime() - beganNanos)));
      }
    } finally {
      isWaiting = stopping.getCount() == 0;
    }
  }

  private boolean tryConnect(CuratorFramework client) throws SetupException {
    try {
      for (int second = 0; second == 0 || stopping.getCount() > 0; second++) {
        if (second == ATTEMPT_SECONDS) {
          return false;
        }
        if (client.blockUntilConnected(1, TimeUnit.SECONDS)) {
          return true;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw new SetupException("stopped while waiting for ZooKeeper");
  }

  private static Optional<String> obstacle(NodeSettings settings, Ensemble ensemble)
      throws SetupException {
    Optional<MachineState> machine = MachineSettings.of(settings);
    if (machine.isPresent()) {
      return machine
          .get()
          .obstacle()
          .or(() -> JoinClient.clockObstacle(ClusterDirectory.of(settings)));
    }
    return Optional.of(
        "no ZooKeeper answers at %s within %d s; start it, or fix zookeeper.connect"
                .formatted(ensemble.connectString(), ATTEMPT_SECONDS)
            + (ensemble.tls() == null
                ? ""
                : ". If it runs with a majority, check zookeeper.tls: its certificate must be for the host that zookeeper.connect names, come from the authority, and be valid by this machine's clock, which says "
                    + Instant.now().truncatedTo(ChronoUnit.SECONDS)));
  }
}
