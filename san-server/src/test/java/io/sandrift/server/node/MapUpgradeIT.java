package io.sandrift.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.partition.PartitionMaps;
import java.nio.file.Path;
import java.time.Clock;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A starting server migrates the maps that servers up to 0.7 have created. */
@Tag("S12")
@Timeout(60)
class MapUpgradeIT {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final String MAP_IN_FORMAT_ONE =
      """
      {"format":1,"volume":"%s","servers":["older"],"entries":[[1,[0],[0]]]}\
      """;

  private final CuratorFramework zookeeper = ENSEMBLE.client();

  @TempDir Path directory;

  @Test
  void aMapInTheOldLocationGetsAZnodeOfItsOwn() throws Exception {
    Volume volume = createWithOldMap();
    PartitionMaps maps = new PartitionMaps(zookeeper);

    try (Node node = new Node(settings().conclude(), "test", any -> {})) {
      node.start();

      assertThat(maps.find(volume.name()).orElseThrow().servers())
          .containsExactly(new ServerId("older"));
    }
  }

  private Volume createWithOldMap() throws Exception {
    try (ZooKeeperVolumeCatalog catalog =
        new ZooKeeperVolumeCatalog(zookeeper, Clock.systemUTC())) {
      ObjectNode properties =
          JsonNodeFactory.instance
              .objectNode()
              .put("sizeBytes", 1 << 20)
              .put("partitions", 1)
              .put("replicas", 1);
      Volume volume =
          catalog.create(VolumeProperties.read(new VolumeName("old"), properties)).volume();
      zookeeper
          .create()
          .forPath(
              ZooKeeperVolumeCatalog.path(volume.key()) + "/" + ZooKeeperVolumeCatalog.PARTITIONS,
              MAP_IN_FORMAT_ONE.formatted(volume.id()).getBytes(UTF_8));
      return volume;
    }
  }

  private SettingsReader settings() {
    return new SettingsReader()
        .flag(ServerSettings.SERVER_ID, "a")
        .flag(ServerSettings.ZOOKEEPER_CONNECT, ENSEMBLE.connectString())
        .flag(ServerSettings.DATA_DIR, directory.toString())
        .flag(ServerSettings.PORTALS, "127.0.0.1:0")
        .flag(ServerSettings.ADMIN_ADDRESS, "127.0.0.1:0");
  }
}
