package io.sandrift.deploy.machine;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.ensemble.FreshZooKeeper;
import java.time.Duration;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class RestartLockTest {
  @RegisterExtension static final FreshZooKeeper zookeeper = new FreshZooKeeper();

  @Test
  @Tag("long")
  void aSecondMachineWaitsUntilTheFirstIsDone() {
    try (CuratorFramework second = client()) {
      try (CuratorFramework first = client()) {
        turn(first).acquire(List::of);
        assertThatThrownBy(() -> turn(second).acquire(List::of))
            .hasMessageContaining("another machine is restarting");
      }
      turn(second).acquire(List::of);
    }
  }

  @Test
  void aMachineThatMustWaitHoldsNobodyBack() {
    try (CuratorFramework first = client();
        CuratorFramework second = client()) {
      assertThatThrownBy(() -> turn(first).acquire(() -> List.of("b is down")))
          .hasMessageContaining("nothing was restarted: b is down");
      turn(second).acquire(List::of);
    }
  }

  private static RestartLock turn(CuratorFramework client) {
    return new RestartLock(client, Duration.ZERO, line -> {});
  }

  private CuratorFramework client() {
    CuratorFramework client =
        CuratorFrameworkFactory.newClient(zookeeper.connectString(), new RetryOneTime(100));
    client.start();
    return client;
  }
}
