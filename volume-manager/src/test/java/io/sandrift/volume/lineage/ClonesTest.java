package io.sandrift.volume.lineage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.RequestedCopies;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.lineage.LineageException.Reason;
import io.sandrift.volume.partition.FaultInjectingZooKeeper;
import io.sandrift.volume.partition.PartitionMap;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the catalog and the partition maps make of volumes that share a lineage. */
@Tag("S11")
class ClonesTest extends WithLineages {

  private static final JsonNode TWO_REPLICAS =
      JsonNodeFactory.instance.objectNode().put("replicas", 2);

  @BeforeEach
  void takeSnapshot() {
    take("db:monday");
  }

  @Test
  void aCloneIsLaidOutLikeItsParent() {
    Volume test =
        lineages
            .clone(MONDAY, VolumeSpec.striped(new VolumeName("test"), 4 << 20, 1 << 16, 3))
            .volume();
    assertThat(catalog.find(test.name())).contains(test);
    assertThat(test.fixed()).isEqualTo(db.fixed());
    assertThat(test.lineage()).isEqualTo(db.id());
  }

  @Test
  void aCloneTakesEveryPropertyThatIsItsOwn() {
    ObjectNode own =
        JsonNodeFactory.instance
            .objectNode()
            .put("sizeBytes", 1L << 40)
            .put("multipath", true)
            .put("serviceClass", "gold")
            .put("maxIops", 500)
            .put("minIops", 100)
            .put("maxBytesPerSecond", 5L << 30)
            .put("burst", "2x:60s");
    Volume clone =
        lineages.clone(MONDAY, VolumeProperties.read(new VolumeName("test"), own)).volume();
    assertThat(VolumeProperties.difference(clone.spec(), own)).isEmpty();
  }

  @Test
  void aCloneIsNoSmallerThanItsSnapshot() {
    catalog.grow(db.name(), 8 << 20);
    take("db:grown");
    assertRefused(
        Reason.REFUSED,
        "8MiB or more",
        () -> lineages.clone(SnapshotName.parse("db:grown"), spec("test")));
  }

  @Test
  void cloningAgainFindsTheClone() {
    Volume test = cloned("test");
    assertThat(lineages.clone(MONDAY, spec("test")))
        .isEqualTo(new VolumeCatalog.Creation(test, false));
  }

  @Test
  void olderVersionsCanReadNoVolumeOfALineage() throws Exception {
    for (Volume volume : List.of(db, cloned("test"))) {
      catalog.grow(volume.name(), 8 << 20);
      assertThat(zookeeper.getData().forPath(ZooKeeperVolumeCatalog.path(volume.name())))
          .asString(StandardCharsets.UTF_8)
          .contains("\"format\":2");
    }
  }

  @Test
  void theFirstVolumeTakesItsSnapshotsAlongAndLeavesItsClonesData() {
    cloned("test");
    take("db:tuesday");
    View before = lineage().views().get(2L);
    catalog.delete(db.name());
    assertThat(lineage().views()).isEqualTo(Map.of(2L, before));
    assertThat(catalog.isDeleted(db.id())).isFalse();
  }

  @Test
  void theLastVolumeTakesAllAlong() {
    Volume test = cloned("test");
    catalog.delete(db.name());
    take("test:x");
    catalog.delete(test.name());
    assertThat(List.of(db.id(), test.id())).allMatch(catalog::isDeleted);
    assertThat(lineages.all()).isEmpty();
    assertThat(Znodes.children(zookeeper, ZooKeeperVolumeCatalog.MAPS)).isEmpty();
  }

  @Test
  void aCloneThatOvertakesItsParentsDeletionKeepsItsData() {
    overtaken(late -> late.delete(db.name()), () -> cloned("test"));
    assertThat(catalog.isDeleted(db.id())).isFalse();
  }

  @Test
  void soDoesOneOfAFirstSnapshot() {
    Volume log = placed("log");
    overtaken(
        late -> late.delete(log.name()),
        () -> {
          take("log:x");
          lineages.clone(SnapshotName.parse("log:x"), spec("test"));
        });
    assertThat(catalog.isDeleted(log.id())).isFalse();
  }

  @Test
  void theLastTwoThatAreDeletedAtOnceLeaveNothing() {
    Volume test = cloned("test");
    overtaken(late -> late.delete(db.name()), () -> catalog.delete(test.name()));
    assertThat(catalog.isDeleted(db.id())).isTrue();
  }

  @Test
  void replicasChangeForAllEvenForACloneThatIsJustMade() {
    Volume test = cloned("test");
    overtaken(late -> late.change(test.name(), TWO_REPLICAS), () -> cloned("other"));
    assertThat(catalog.list())
        .extracting(volume -> volume.live().replicas())
        .containsExactly(2, 2, 2);
  }

  @Test
  void aConfirmedReplicaCountReachesTheClones() {
    Volume test = cloned("test");
    catalog.change(db.name(), JsonNodeFactory.instance.objectNode().put("replicas", 1));
    assertThat(catalog.find(test.name()).orElseThrow().spec().requested())
        .isEqualTo(new RequestedCopies(1, 0));
  }

  @Test
  void aCloneRequestsTheCopiesThatItsParentDoes() {
    catalog.change(db.name(), new RequestedCopies(3, 1).asChanges(1, 1));
    assertThat(cloned("test").spec().requested()).isEqualTo(new RequestedCopies(3, 1));
  }

  @Test
  void aLineageHasTheOldestNameAndTheLargestSize() {
    Volume test = cloned("test");
    now = now.plusSeconds(1);
    catalog.grow(cloned("later").name(), 8 << 20);
    catalog.delete(db.name());
    assertThat(LineageSpec.allOf(catalog.list()))
        .singleElement()
        .extracting(LineageSpec::id, LineageSpec::name, LineageSpec::sizeBytes)
        .containsExactly(db.id(), test.name(), 8L << 20);
  }

  @Test
  void theMapIsFoundAndChangedByANameThatAStrangerHasNow() {
    Volume test = cloned("test");
    catalog.delete(db.name());
    Volume stranger = placed("db");
    PartitionMap strangers = maps.find(stranger.name()).orElseThrow();
    PartitionMap shared = maps.findOrPlace(LineageSpec.of(db), List::of);
    PartitionMap moved =
        maps.replace(db.name(), shared.moved(0, List.of(B), List.of(B))).orElseThrow();
    assertThat(maps.findOrPlace(LineageSpec.of(test), List::of)).isEqualTo(moved);
    assertThat(maps.follower(db.name(), shared, map -> {}).refresh(shared).join()).isEqualTo(moved);
    assertThat(maps.findAll(List.of(db, test, stranger)))
        .isEqualTo(Map.of(db.id(), moved, test.id(), moved, stranger.id(), strangers));
  }

  private void overtaken(Consumer<VolumeCatalog> change, Runnable by) {
    try (FaultInjectingZooKeeper client = meddled()) {
      change.accept(new ZooKeeperVolumeCatalog(client.overtakenBy(by), () -> now));
    }
  }
}
