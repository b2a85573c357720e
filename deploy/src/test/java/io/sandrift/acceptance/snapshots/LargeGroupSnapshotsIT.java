package io.sandrift.acceptance.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.OldSnapshots;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.TestVolume;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.volume.catalog.Znodes;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots of volumes whose lists together are too large for one transaction of ZooKeeper. */
@Tag("long")
@Tag("S11")
@Timeout(600)
class LargeGroupSnapshotsIT {
  private static final String DECISIONS = ZnodeTree.CUTS.path();
  private static final List<String> VOLUMES =
      IntStream.range(0, 24).mapToObj(i -> "v" + i).toList();

  @Test
  void aGroupIsCompleteAlthoughItsServerIsKilledWhileItListsTheSnapshots(@TempDir Path directory)
      throws Exception {
    try (RunningCluster cluster = RunningCluster.start(3, directory);
        CuratorFramework zookeeper =
            CuratorFrameworkFactory.newClient(
                cluster.zookeeper().getConnectString(), new RetryOneTime(100))) {
      zookeeper.start();
      for (String volume : VOLUMES) {
        cluster.createVolume(volume, 1 << 20, 2);
      }
      assertThat(snapshot(cluster, "first").get().statusCode()).isEqualTo(201);
      OldSnapshots.add(zookeeper, VOLUMES, 480);
      TestVolume last = new TestVolume(cluster.server(2).url("v23"));
      last.write(1, 0, TestVolume.MIB);

      String name = killBeforeAllAreListed(cluster, zookeeper);
      last.write(2, 0, TestVolume.MIB);

      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> Znodes.children(zookeeper, DECISIONS).isEmpty());
      for (String volume : VOLUMES) {
        Sandrift.runHere(cluster.liveAdmin(), 0, "snapshot show " + volume + ":" + name);
      }
      Sandrift.runHere(cluster.liveAdmin(), 0, "snapshot publish v23:" + name);
      new TestVolume(cluster.server(2).url("v23:" + name)).assertHolds(1, 0, TestVolume.MIB);
    }
  }

  /** Returns the name of the interrupted snapshots. The kill may come too late, so it repeats. */
  private static String killBeforeAllAreListed(RunningCluster cluster, CuratorFramework zookeeper)
      throws Exception {
    Server coordinator = cluster.server(1);
    for (int attempt = 1; attempt <= 5; attempt++) {
      String name = "group-" + attempt;
      CompletableFuture<HttpResponse<String>> answer = snapshot(cluster, name);
      await()
          .atMost(Duration.ofMinutes(1))
          .pollInterval(Duration.ofMillis(1))
          .until(() -> answer.isDone() || !Znodes.children(zookeeper, DECISIONS).isEmpty());
      coordinator.kill();
      if (!Znodes.children(zookeeper, DECISIONS).isEmpty()) {
        return name;
      }
      coordinator.restart();
    }
    throw new AssertionError("no kill came between a decision and its end");
  }

  private static CompletableFuture<HttpResponse<String>> snapshot(
      RunningCluster cluster, String name) throws Exception {
    List<String> names = VOLUMES.stream().map(volume -> volume + ":" + name).toList();
    return cluster.send(cluster.server(1), "POST", "/v1/snapshots", Map.of("names", names));
  }
}
