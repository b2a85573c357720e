package io.sandrift.server.replication.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.DeletionMarks;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class KnownVersionsTest {

  private static final ServerId OTHER = new ServerId("other");

  private static TestingServer server;
  private static CuratorFramework zookeeper;

  private long now;
  private boolean hasLeft;
  private final KnownVersions versions = new KnownVersions(zookeeper, id -> hasLeft, () -> now);

  @BeforeAll
  static void start() throws Exception {
    server = new TestingServer();
    zookeeper = CuratorFrameworkFactory.newClient(server.getConnectString(), new RetryOneTime(100));
    zookeeper.start();
  }

  @AfterAll
  static void stop() throws IOException {
    zookeeper.close();
    server.close();
  }

  @BeforeEach
  void anotherServerHasBeenHere() throws Exception {
    zookeeper.delete().quietly().deletingChildrenIfNeeded().forPath(DeletionMarks.SERVERS);
    zookeeper.create().creatingParentsIfNeeded().forPath(DeletionMarks.SERVERS + "/" + OTHER);
  }

  @Test
  void anOlderServerThatIsAwayIsWaitedForUntilItIsRemoved() {
    assertThat(areAllNew()).isFalse();
    hasLeft = true;
    assertThat(areAllNew()).isTrue();
  }

  @Test
  void aNewServerThatIsAwayHoldsNothingUp() throws Exception {
    KnownVersions.note(zookeeper, OTHER);
    assertThat(areAllNew()).isTrue();
  }

  @Test
  void aServerThatWentBackIsOlderAlsoWhenItIsAway() throws Exception {
    KnownVersions.note(zookeeper, OTHER);
    areAllNew();
    areAllNew(
        new Member(
            OTHER,
            new UUID(0, 0),
            List.of("127.0.0.1:3260"),
            "",
            "",
            1,
            Set.of(),
            "",
            Instant.EPOCH));
    assertThat(areAllNew()).isFalse();
  }

  @Test
  void onlyAServerWithoutANoteMayReturnOlder() throws Exception {
    assertThat(versions.mayReturnOlder(OTHER)).isTrue();
    KnownVersions.note(zookeeper, OTHER);
    assertThat(versions.mayReturnOlder(OTHER)).isFalse();
  }

  private boolean areAllNew(Member... members) {
    now += TimeUnit.SECONDS.toNanos(1);
    return versions.areAllNew(List.of(members));
  }
}
