package io.sandrift.server.iscsi.portal.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.eclipse.jetty.server.Handler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Where the address is, with two servers and a real ZooKeeper. */
@Tag("S7")
@Timeout(60)
@Tag("gate")
class GroupPortalTest {

  private final Map<ServerId, Host> hosts = new ConcurrentHashMap<>();
  private TestingServer server;
  private Host first;
  private Host second;
  private volatile boolean isCut;

  private final class Host implements FloatingAddress, PeerCalls {
    private final Map<String, Handler> topics = new ConcurrentHashMap<>();
    private final CuratorFramework zookeeper =
        CuratorFrameworkFactory.newClient(server.getConnectString(), new RetryOneTime(50));
    private final ServerId id;
    private final GroupPortal portal;
    volatile boolean isCutOff;
    volatile boolean hasBetterHolder;
    private volatile boolean hasAddress;
    private volatile boolean isLinkDown;

    Host(String name) throws InterruptedException {
      id = new ServerId(name);
      zookeeper.start();
      zookeeper.blockUntilConnected();
      portal =
          new GroupPortal(
              "group:3260",
              this,
              () -> () -> {},
              id,
              zookeeper,
              this,
              hosts::keySet,
              new GroupPortal.Obstacles(() -> isCutOff, () -> hasBetterHolder));
      portal.start();
      hosts.put(id, this);
      await().until(() -> portal.holder().isPresent());
    }

    @Override
    public void take() throws IOException {
      keep();
      hasAddress = true;
    }

    @Override
    public void keep() throws IOException {
      if (isLinkDown) {
        throw new IOException("the link is down");
      }
    }

    @Override
    public void release() {
      hasAddress = false;
    }

    @Override
    public CompletableFuture<byte[]> call(
        ServerId to, String topic, byte[] request, Duration deadline) {
      return isCut
          ? CompletableFuture.failedFuture(
              new PeerException(PeerException.Reason.NO_ANSWER, "cut off"))
          : hosts.get(to).topics.get(topic).handle(id, request);
    }

    @Override
    public void serve(String topic, Handler handler) {
      topics.put(topic, handler);
    }
  }

  @BeforeEach
  void start() throws Exception {
    server = TestZooKeeper.start();
    first = new Host("a");
    second = new Host("b");
    await().until(() -> first.hasAddress);
  }

  @AfterEach
  void stop() throws IOException {
    for (Host host : List.of(second, first)) {
      host.zookeeper.close();
      host.portal.close();
    }
    server.close();
  }

  @Test
  void anOrderlyStopEndsWithTheAddressAtAnother() {
    first.portal.close();
    assertThat(first.hasAddress).isFalse();
    assertThat(second.hasAddress).isTrue();
  }

  @Test
  void aHolderThatStandsAsideMakesWay() {
    first.isCutOff = true;
    await().until(() -> second.hasAddress && !first.hasAddress);
  }

  @Test
  void aHolderMakesWayForOneThatMoreHostsReach() {
    first.hasBetterHolder = true;

    await().until(() -> second.hasAddress && !first.hasAddress);
  }

  @Test
  void aServerThatHostsReachBadlyHoldsWhatNoOtherCan() {
    second.hasBetterHolder = true;
    first.isLinkDown = true;

    await().atMost(Duration.ofSeconds(40)).until(() -> second.hasAddress);
  }

  @Test
  void aHolderWhoseLinkIsDownMakesWay() {
    first.isLinkDown = true;
    await().until(() -> second.hasAddress && !first.hasAddress);
  }

  @Test
  void holderCutOffFromZooKeeperLearnsOfItsSuccessor() {
    first.zookeeper.close();
    await().until(() -> second.hasAddress && !first.hasAddress);
  }

  @Test
  void withoutZooKeeperTheAddressStaysForAsLongAsTheOthersAnswer() throws IOException {
    server.stop();
    await()
        .during(HolderElection.SILENCE.plusMillis(600))
        .until(() -> first.hasAddress && !second.hasAddress);
    isCut = true;
    await().until(() -> !first.hasAddress);
  }
}
