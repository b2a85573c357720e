package io.sandrift.server.admin.sessions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.iscsi.access.Attachment;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class DetachmentsTest {

  private static final Volume DB =
      new Volume(VolumeId.random(), VolumeSpec.of(new VolumeName("db"), 1 << 20), Instant.EPOCH, 0);

  private TestingServer server;
  private CuratorFramework zookeeper;
  private AccessLists lists;

  @BeforeEach
  void attachTwoHosts() throws Exception {
    server = TestZooKeeper.start();
    zookeeper =
        CuratorFrameworkFactory.newClient(
            server.getConnectString(), 20_000, 5_000, new RetryOneTime(50));
    zookeeper.start();
    lists = new AccessLists(zookeeper, new byte[32], false);
    lists.start();
    for (String host : List.of("host1", "host2")) {
      lists.attach(DB.id(), Attachment.create(host, false, false, Instant.EPOCH), null);
    }
  }

  @AfterEach
  void stop() throws Exception {
    lists.close();
    zookeeper.close();
    server.close();
  }

  @Test
  void aVolumeIsInUseUntilEveryHostIsFenced() {
    List<String> fenced = new ArrayList<>();
    Detachments detachments = new Detachments(lists, (volume, each) -> fenced.add(each.host()));
    assertThatThrownBy(() -> detachments.requireNone(DB, "wait"))
        .hasMessageContainingAll("host1", "host2", "wait");

    detachments.detachAll(DB);

    assertThat(fenced).containsExactly("host1", "host2");
    detachments.requireNone(DB, "wait");
  }

  @Test
  void aHostWhoseFenceIsUnconfirmedStaysInTheWay() {
    Problem uncertain = new Problem(503, "no confirmation");
    Detachments detachments =
        new Detachments(
            lists,
            (volume, each) -> {
              throw uncertain;
            });

    assertThatThrownBy(() -> detachments.detachAll(DB)).isSameAs(uncertain);
    assertThatThrownBy(() -> detachments.requireNone(DB, "wait")).hasMessageContaining("host1");
  }
}
