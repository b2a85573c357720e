package io.sandrift.volume.partition;

import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.lang.management.ManagementFactory;
import java.time.Clock;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.management.ObjectName;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ZKConfig;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** One ZooKeeper for a class of tests, emptied for each test. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(120)
public abstract class WithZooKeeper {

  protected static final ServerId A = new ServerId("a");
  protected static final ServerId B = new ServerId("b");

  private TestingServer server;
  protected CuratorFramework zookeeper;
  protected ZooKeeperVolumeCatalog catalog;
  protected PartitionMaps maps;

  @BeforeAll
  protected void startZooKeeper() throws Exception {
    server = TestZooKeeper.start();
    // Like the servers' clients, it accepts answers of more than a megabyte.
    ZKClientConfig configuration = new ZKClientConfig();
    configuration.setProperty(ZKConfig.JUTE_MAXBUFFER, Integer.toString(32 << 20));
    zookeeper =
        CuratorFrameworkFactory.builder()
            .connectString(server.getConnectString())
            .retryPolicy(new RetryOneTime(50))
            .zkClientConfig(configuration)
            .build();
    zookeeper.start();
    catalog = new ZooKeeperVolumeCatalog(zookeeper, Clock.systemUTC());
    maps = new PartitionMaps(zookeeper);
  }

  @AfterEach
  protected void emptyZooKeeper() throws Exception {
    ZKUtil.deleteRecursive(zookeeper.getZookeeperClient().getZooKeeper(), "/sandrift", 1000);
  }

  @AfterAll
  protected void stopZooKeeper() throws Exception {
    zookeeper.close();
    server.close();
  }

  /** A volume with all partitions at A. */
  protected Volume placed(String name) {
    Volume volume = catalog.create(VolumeSpec.of(new VolumeName(name), 1 << 20)).volume();
    maps.findOrPlace(
        LineageSpec.of(volume), () -> Collections.nCopies(volume.fixed().partitions(), at(1, A)));
    return volume;
  }

  /** Another client, whose next transaction can be meddled with; the caller closes it. */
  protected FaultInjectingZooKeeper meddled() {
    return new FaultInjectingZooKeeper(server.getConnectString());
  }

  protected PartitionMap mapOf(Volume volume) {
    return maps.find(volume.name()).orElseThrow();
  }

  /** Another server gives a partition to B. */
  protected PartitionMap moveToB(Volume volume, int partition) {
    return maps.replace(volume.name(), mapOf(volume).moved(partition, List.of(B), List.of(B)))
        .orElseThrow();
  }

  /** A follower that has read the map once, and has no watch. */
  PartitionMapFollower followerOf(Volume volume) {
    PartitionMapFollower follower = maps.follower(volume.name(), mapOf(volume), map -> {});
    follower.readLatest().join();
    return follower;
  }

  /**
   * Until the result is closed, requests are carried out, but only blocking requests get their
   * answer.
   */
  protected AutoCloseable answersHeld() throws Exception {
    CompletableFuture<Void> released = new CompletableFuture<>();
    zookeeper
        .getZookeeperClient()
        .getZooKeeper()
        .sync("/", (code, path, context) -> released.join(), null);
    return () -> released.complete(null);
  }

  /** How many requests ZooKeeper has had. */
  protected long requests() throws Exception {
    ObjectName bean =
        new ObjectName(
            "org.apache.ZooKeeperService:name0=StandaloneServer_port" + server.getPort());
    return (Long) ManagementFactory.getPlatformMBeanServer().getAttribute(bean, "PacketsReceived");
  }

  static PartitionState at(long epoch, ServerId server) {
    return new PartitionState(epoch, List.of(server), List.of(server));
  }
}
