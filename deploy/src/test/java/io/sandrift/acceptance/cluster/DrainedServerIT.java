package io.sandrift.acceptance.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RestartableNode;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Server b is drained and stopped. No map names it, but it may return with leftovers. */
@Tag("long")
class DrainedServerIT {
  @TempDir private Path directory;

  @Test
  void aDeletionIsRememberedUntilTheServerHasSeenIt() throws Exception {
    try (TestingServer zookeeper = TestZooKeeper.start();
        CuratorFramework client =
            CuratorFrameworkFactory.newClient(zookeeper.getConnectString(), new RetryOneTime(100));
        RestartableNode a = start("a", zookeeper)) {
      client.start();
      DeletionMarks marks = new DeletionMarks(client, InstantSource.system());
      VolumeId seen = create(a, "seen");
      VolumeId unseen = create(a, "unseen");
      try (RestartableNode b = start("b", zookeeper)) {
        b.run("server drain b");
      }
      a.run("volume delete seen --now --yes");
      long firstDeletion = marks.latest();
      a.run("volume delete unseen --now --yes");

      // The end of the first mark shows that a sweep has run.
      marks.confirm(new ServerId("b"), firstDeletion);
      await().atMost(Duration.ofMinutes(2)).until(() -> marks.deletedAmong(Set.of(seen)).isEmpty());

      assertThat(marks.deletedAmong(Set.of(unseen))).containsExactly(unseen);
    }
  }

  private RestartableNode start(String id, TestingServer zookeeper) throws Exception {
    RestartableNode server =
        new RestartableNode(directory.resolve(id), id, zookeeper.getConnectString());
    server.start();
    return server;
  }

  private static VolumeId create(RestartableNode server, String name) throws IOException {
    String volume = server.run("volume create " + name + " --size 4MiB -o json");
    return VolumeId.parse(Json.MAPPER.readTree(volume).path("id").asText());
  }
}
