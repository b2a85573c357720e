package io.sandrift.server.hosting.trash;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.VolumeTransitions;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Server A is removed. Deleted volumes have their two copies at A and B. */
class TrashAtRemovalTest {

  private static final InstantSource CLOCK = InstantSource.system();
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final ServerId C = new ServerId("c");

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  private final CatalogCache catalogCache = new CatalogCache(zookeeper);
  private Trash trash;

  @BeforeEach
  void start() throws Exception {
    catalogCache.start();
    trash =
        new Trash(
            new VolumeTransitions(zookeeper, CLOCK),
            new Lineages(zookeeper, CLOCK),
            catalogCache,
            Duration.ofDays(1),
            () -> {},
            id -> {},
            List::of);
  }

  @AfterEach
  void close() {
    catalogCache.close();
  }

  @Test
  void onlyAVolumeWithoutAnotherCurrentCopyIsPurged() {
    Volume safe = deleted("safe", List.of(A, B));
    deleted("stale", List.of(A));

    trash.purgeLostWith(A, other -> false);

    assertThat(trash.list()).containsExactly(safe);
  }

  @Test
  void aCopyAtAServerThatHasLeftDoesNotCount() {
    deleted("db", List.of(A, B));

    trash.purgeLostWith(A, B::equals);

    assertThat(trash.list()).isEmpty();
  }

  @Test
  void aVolumeKeepsAsManyReplicasAsServersStay() {
    deleted("db", List.of(A, B));

    trash.fitWithout(A, Set.of(B, C), C::equals);

    assertThat(trash.list().get(0).live().replicas()).isEqualTo(1);
  }

  @Test
  void aServerThatIsOnlyAwayStillCountsForItsCopies() {
    Volume db = deleted("db", List.of(A, B));

    trash.fitWithout(A, Set.of(C), other -> false);

    assertThat(trash.list()).containsExactly(db);
  }

  /** All partitions but the first are in sync at both servers. */
  private Volume deleted(String name, List<ServerId> firstInSync) {
    ZooKeeperVolumeCatalog catalog = new ZooKeeperVolumeCatalog(zookeeper, CLOCK);
    catalog.create(VolumeSpec.of(new VolumeName(name), 1 << 20));
    Volume volume =
        catalog
            .change(
                new VolumeName(name),
                Json.MAPPER.createObjectNode().put("replicas", 2).put("minInSync", 2))
            .orElseThrow();
    List<PartitionState> entries =
        new ArrayList<>(
            Collections.nCopies(volume.fixed().partitions(), PartitionState.first(List.of(A, B))));
    entries.set(0, new PartitionState(1, List.of(A, B), firstInSync));
    new PartitionMaps(zookeeper).findOrPlace(LineageSpec.of(volume), () -> entries);
    return trash.delete(volume, false, false).orElseThrow();
  }
}
