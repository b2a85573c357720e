package io.sandrift.volume.partition;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;

/**
 * A ZooKeeper client for tests that injects a fault into its next transaction: a concurrent change
 * comes first, or the response is lost.
 */
public final class FaultInjectingZooKeeper implements AutoCloseable {

  private final CuratorFramework client;
  private final AtomicReference<Runnable> before = new AtomicReference<>(() -> {});
  private final AtomicBoolean losesAnswer = new AtomicBoolean();

  FaultInjectingZooKeeper(String address) {
    client =
        CuratorFrameworkFactory.builder()
            .connectString(address)
            .retryPolicy(new RetryOneTime(1))
            .zookeeperFactory(
                (connect, timeout, watcher, readOnly) -> new Meddled(connect, timeout, watcher))
            .build();
    client.start();
  }

  public CuratorFramework overtakenBy(Runnable other) {
    before.set(other);
    return client;
  }

  public CuratorFramework losingAnAnswer() {
    losesAnswer.set(true);
    return client;
  }

  @Override
  public void close() {
    client.close();
  }

  private final class Meddled extends ZooKeeper {
    Meddled(String address, int timeoutMillis, Watcher watcher) throws IOException {
      super(address, timeoutMillis, watcher);
    }

    @Override
    public List<OpResult> multi(Iterable<Op> operations)
        throws InterruptedException, KeeperException {
      if (operations.iterator().next().getKind() == Op.OpKind.READ) {
        return super.multi(operations);
      }
      // On another thread: Curator's calls on one thread share their retry loop.
      CompletableFuture.runAsync(before.getAndSet(() -> {})).join();
      List<OpResult> results = super.multi(operations);
      if (losesAnswer.getAndSet(false)) {
        throw new KeeperException.ConnectionLossException();
      }
      return results;
    }
  }
}
