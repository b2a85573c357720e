package io.sandrift.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.awaitility.core.ConditionFactory;

/**
 * Lets test harnesses wait until servers have joined or left the partitions' in-sync sets. It reads
 * the sets from ZooKeeper, since a server's own view may be from before a fault. Safe for all
 * threads.
 */
public final class InSyncSets implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private record Partition(VolumeId lineage, int number) {}

  private final CuratorFramework zookeeper;

  /** The epochs at which sets still counted on a server that had ended. */
  private final Map<Partition, Long> faults = new ConcurrentHashMap<>();

  public InSyncSets(String connectString) {
    zookeeper = CuratorFrameworkFactory.newClient(connectString, new RetryOneTime(100));
    zookeeper.start();
  }

  /** Notes that a server has ended. The sets that still have it are whole only at a newer epoch. */
  void noteEnd(String server) throws Exception {
    if (!zookeeper.getZookeeperClient().isConnected()) {
      return;
    }
    for (PartitionMap map : maps()) {
      for (int number = 0; number < map.size(); number++) {
        if (isShared(map.entry(number), server)) {
          faults.put(new Partition(map.volume(), number), map.entry(number).epoch());
        }
      }
    }
  }

  /** Waits until a server is unregistered, and in no set with a registered one. */
  void awaitGone(String server) {
    patiently("the others continue without " + server)
        .untilAsserted(
            () -> {
              List<String> registered = zookeeper.getChildren().forPath(Membership.SERVERS);
              assertThat(registered).doesNotContain(server);
              assertThat(entries())
                  .filteredOn(entry -> isShared(entry, server))
                  .noneMatch(
                      entry -> registered.stream().anyMatch(other -> isShared(entry, other)));
            });
  }

  /** Waits until a volume has all its copies in sync, and the server at that address says so. */
  void awaitWhole(String volume, String admin) {
    patiently(volume + " is whole")
        .untilAsserted(
            () -> {
              assertThat(new PartitionMaps(zookeeper).find(new VolumeName(volume)))
                  .hasValueSatisfying(map -> assertThat(isWhole(map)).as("%s", map).isTrue());
              assertThat(Sandrift.runHere(admin, 0, "volume show " + volume))
                  .containsPattern("every partition has (one copy|\\d copies in sync)");
            });
  }

  /** Waits until no replica is behind, not even one of a volume in the trash. */
  public void awaitAllWhole() {
    patiently("all volumes are whole")
        .untilAsserted(() -> assertThat(maps()).isNotEmpty().allMatch(this::isWhole));
  }

  /** Whether each partition has all its replicas in its set, at an epoch after its last fault. */
  boolean isWhole(PartitionMap map) {
    for (int number = 0; number < map.size(); number++) {
      PartitionState entry = map.entry(number);
      if (!entry.inSync().containsAll(entry.replicas())
          || entry.epoch() <= faults.getOrDefault(new Partition(map.volume(), number), 0L)) {
        return false;
      }
    }
    return true;
  }

  /** Whether a server is alone in the set of a partition that has other replicas. */
  boolean hasALastCopy(String server) throws Exception {
    return entries().stream()
        .filter(PartitionState::isReplicated)
        .anyMatch(entry -> entry.inSync().equals(List.of(new ServerId(server))));
  }

  private List<PartitionState> entries() throws Exception {
    return maps().stream().flatMap(map -> map.entries().stream()).toList();
  }

  private List<PartitionMap> maps() throws Exception {
    List<PartitionMap> maps = new ArrayList<>();
    if (zookeeper.checkExists().forPath(ZnodeTree.MAPS.path()) != null) {
      for (String lineage : zookeeper.getChildren().forPath(ZnodeTree.MAPS.path())) {
        new PartitionMaps(zookeeper)
            .find(new VolumeName("any"), VolumeId.parse(lineage))
            .ifPresent(maps::add);
      }
    }
    return maps;
  }

  /** A blank partition doesn't count: it has no primary that could miss a member. */
  private static boolean isShared(PartitionState entry, String server) {
    return !entry.isBlank()
        && entry.inSync().size() > 1
        && entry.inSync().contains(new ServerId(server));
  }

  private static ConditionFactory patiently(String what) {
    return await(what).atMost(TIMEOUT).pollInSameThread().dontCatchUncaughtExceptions();
  }

  @Override
  public void close() {
    zookeeper.close();
  }
}
