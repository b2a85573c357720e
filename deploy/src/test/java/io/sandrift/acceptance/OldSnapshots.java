package io.sandrift.acceptance;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.LineageMembers;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.time.Clock;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.data.Stat;

/**
 * Adds snapshots with the longest names and no data to the stored lists of volumes, since taking
 * thousands would take minutes. Each volume must have had a snapshot, and have no clone.
 */
public final class OldSnapshots {
  private OldSnapshots() {}

  public static String longestName(String start) {
    return (start + "-" + "x".repeat(63)).substring(0, 63);
  }

  public static void add(RunningCluster cluster, List<String> volumes, int count) {
    try (CuratorFramework zookeeper =
        CuratorFrameworkFactory.newClient(
            cluster.zookeeper().getConnectString(), new RetryOneTime(100))) {
      zookeeper.start();
      add(zookeeper, volumes, count);
    }
  }

  public static void add(CuratorFramework zookeeper, List<String> volumes, int count) {
    VolumeCatalog catalog = new ZooKeeperVolumeCatalog(zookeeper, Clock.systemUTC());
    for (String name : volumes) {
      Volume volume = catalog.find(new VolumeName(name)).orElseThrow();
      Znodes.retrying("add snapshots", () -> add(zookeeper, volume, count));
    }
  }

  private static Stat add(CuratorFramework zookeeper, Volume volume, int count) throws Exception {
    String path = LineageMembers.path(volume.lineage());
    Stat stat = new Stat();
    ObjectNode list =
        (ObjectNode) Json.MAPPER.readTree(zookeeper.getData().storingStatIn(stat).forPath(path));
    long number = list.path("number").asLong();
    long branch = list.path("branches").path(list.path("branches").size() - 1).path(0).asLong();
    for (int i = 0; i < count; i++) {
      number++;
      list.withArray("points")
          .addArray()
          .add(number)
          .add(branch)
          .add(0)
          .add(longestName("old-" + number))
          .add(number * 1000)
          .add(volume.sizeBytes())
          .add(1)
          .add(0)
          .add("")
          .add(0);
    }
    list.put("number", number).put("made", list.path("made").asLong() + count);
    return zookeeper
        .setData()
        .withVersion(stat.getVersion())
        .forPath(path, Json.MAPPER.writeValueAsBytes(list));
  }
}
