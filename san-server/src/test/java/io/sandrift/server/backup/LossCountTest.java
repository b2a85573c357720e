package io.sandrift.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.node.setup.DataIdentity;
import io.sandrift.server.replication.protocol.RestoreDetection;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import java.time.InstantSource;
import java.util.List;
import java.util.UUID;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A closed volume with one copy on server a, in a real catalog. */
@Tag("S12")
class LossCountTest {

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final VolumeName DB = new VolumeName("db");
  private static final UUID FIRST = new UUID(0, 1);

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  private final PartitionMaps maps = new PartitionMaps(zookeeper);

  @BeforeEach
  void createTheVolume() throws Exception {
    start(A, FIRST);
    start(B, FIRST);
    Volume volume =
        new ZooKeeperVolumeCatalog(zookeeper, InstantSource.system())
            .create(
                VolumeProperties.read(
                    DB,
                    JsonNodeFactory.instance
                        .objectNode()
                        .put("sizeBytes", 1 << 20)
                        .put("partitions", 1)))
            .volume();
    maps.findOrPlace(LineageSpec.of(volume), () -> List.of(PartitionState.first(List.of(A))));
  }

  @Test
  void aReplacedDirectoryCountsAlthoughTheVolumeIsClosed() throws Exception {
    long before = losses();

    start(A, UUID.randomUUID());

    assertThat(losses()).isGreaterThan(before);
  }

  @Test
  void theDirectoryOfAnotherServerDoesNotCount() throws Exception {
    long before = losses();

    start(B, UUID.randomUUID());

    assertThat(losses()).isEqualTo(before);
  }

  @Test
  void aDiskWithTheOnlyCopyCountsAsSoonAsItIsGivenUp() {
    PartitionState single = PartitionState.first(List.of(A));
    PartitionState replicated = PartitionState.first(List.of(A, B));

    assertThat(RestoreDetection.RULES.withoutOldCopy(single, A).losses()).isOne();
    assertThat(RestoreDetection.RULES.withoutOldCopy(replicated, A).losses()).isZero();
  }

  private void start(ServerId server, UUID directory) throws Exception {
    DataIdentity.verify(
        zookeeper,
        server,
        directory,
        new SettingsReader().flag(ServerSettings.STORE_REPLACES, FIRST.toString()).conclude());
  }

  private long losses() {
    return maps.find(DB).orElseThrow().losses();
  }
}
