package io.sandrift.load.ensemble;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code FormerLeaderIT} shows why a sync must be a transaction. */
@Tag("S8")
class QuorumSyncTest {

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  enum Method {
    SEND,
    SEND_ONCE,
    AWAIT
  }

  private final CuratorFramework zookeeper = ENSEMBLE.client();

  @ParameterizedTest
  @EnumSource
  void aSyncIsATransaction(Method method) throws Exception {
    zookeeper.create().forPath(Ensemble.ROOT);

    assertThat(transactionsOf(method)).isOne();
  }

  @ParameterizedTest
  @EnumSource
  void aSyncIsATransactionBeforeTheRootExists(Method method) throws Exception {
    assertThat(transactionsOf(method)).isOne();
  }

  @Test
  void aSyncNeedsOnlyTheRightToReadAndChangesNothing() throws Exception {
    zookeeper.create().withACL(Ids.READ_ACL_UNSAFE).forPath(Ensemble.ROOT);
    Stat before = zookeeper.checkExists().forPath(Ensemble.ROOT);

    sync(Method.SEND);

    assertThat(zookeeper.checkExists().forPath(Ensemble.ROOT)).isEqualTo(before);
  }

  private long transactionsOf(Method method) throws Exception {
    long before = zookeeper.setData().forPath("/").getMzxid();
    sync(method);
    return zookeeper.setData().forPath("/").getMzxid() - before - 1;
  }

  private void sync(Method method) throws Exception {
    switch (method) {
      case SEND -> QuorumSync.send(zookeeper).get(30, SECONDS);
      case SEND_ONCE -> QuorumSync.sendOnce(zookeeper).get(30, SECONDS);
      case AWAIT ->
          QuorumSync.await(zookeeper.getZookeeperClient().getZooKeeper(), Duration.ofSeconds(30));
    }
  }
}
