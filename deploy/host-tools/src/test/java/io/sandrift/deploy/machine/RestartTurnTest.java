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

class RestartTurnTest {
  @RegisterExtension static final FreshZooKeeper zookeeper = new FreshZooKeeper();

  @Test
  @Tag("long")
  void aSecondMachineWaitsUntilTheFirstIsDone() {
    try (CuratorFramework second = client()) {
      try (CuratorFramework first = client()) {
        turn(first).take(List::of);
        assertThatThrownBy(() -> turn(second).take(List::of))
            .hasMessageContaining("another machine is restarting");
      }
      turn(second).take(List::of);
    }
  }

  @Test
  void aMachineThatMustWaitHoldsNobodyBack() {
    try (CuratorFramework first = client();
        CuratorFramework second = client()) {
      assertThatThrownBy(() -> turn(first).take(() -> List.of("b is down")))
          .hasMessageContaining("nothing was restarted: b is down");
      turn(second).take(List::of);
    }
  }

  private static RestartTurn turn(CuratorFramework client) {
    return new RestartTurn(client, Duration.ZERO, line -> {});
  }

  private CuratorFramework client() {
    CuratorFramework client =
        CuratorFrameworkFactory.newClient(zookeeper.connectString(), new RetryOneTime(100));
    client.start();
    return client;
  }
}
