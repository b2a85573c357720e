package io.sandrift.server.hosting.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.ensemble.TestZooKeeper;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.KeeperException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("gate")
class LoginZnodesTest {

  @Test
  void aReadingContinuesAfterTheConnectionWasLostInItsMiddle() throws Exception {
    try (TestingServer server = TestZooKeeper.start();
        CuratorFramework zookeeper =
            Ensemble.at(server.getConnectString()).client(Duration.ofSeconds(40))) {
      zookeeper.start();
      zookeeper.create().creatingParentsIfNeeded().forPath("/volume/login");
      CountDownLatch stopped = new CountDownLatch(1);

      CompletableFuture<List<ChildData>> logins =
          LoginZnodes.all(
              zookeeper,
              "/volume",
              listed -> {
                assertThatCode(server::stop).doesNotThrowAnyException();
                stopped.countDown();
                return true;
              });
      stopped.await();
      for (int attempt = 0; attempt < 2; attempt++) {
        assertThatThrownBy(() -> zookeeper.getZookeeperClient().getZooKeeper().exists("/", false))
            .isInstanceOf(KeeperException.class);
      }
      server.restart();

      assertThat(logins.get()).hasSize(1);
    }
  }
}
