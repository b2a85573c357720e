package io.sandrift.volume.lineage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.AtLimit;
import io.sandrift.load.Longest;
import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeTransitions;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes of the catalog whose transactions grow with a volume's snapshots and clones. */
@Tag("S11")
@Tag("long")
class LargeLineagesTest extends WithLineages {

  private static final Labels LABELS = new Labels(Longest.labels());
  private static final JsonNode TWO_COPIES = Json.MAPPER.createObjectNode().put("replicas", 2);

  @Test
  void aVolumeWithTheMostLabelledAndPublishedSnapshotsIsRenamedAndPurged() throws Exception {
    Volume volume = placed(Longest.name(0));
    for (int i = 0; i < LineageLimits.MAX_SNAPSHOTS; i++) {
      SnapshotName name = new SnapshotName(volume.name(), Longest.name(i));
      lineages.finish(begin(name.toString()), LABELS);
      long number =
          lineages.publish(name, true).snapshot(volume.id(), name.name()).orElseThrow().number();
      zookeeper.create().forPath(ZooKeeperVolumeCatalog.unitPath(volume.key(), number));
    }
    assertThat(Znodes.children(zookeeper, ZooKeeperVolumeCatalog.path(volume.key())))
        .hasSizeGreaterThan(2 * LineageLimits.MAX_SNAPSHOTS);
    VolumeTransitions transitions = new VolumeTransitions(zookeeper, () -> now);

    Volume renamed =
        transitions.rename(
            catalog.find(volume.name()).orElseThrow(), new VolumeName(Longest.name(1)));
    transitions.purge(transitions.trash(renamed, Duration.ZERO, true, 1), () -> {});

    assertThat(catalog.isDeleted(volume.id())).isTrue();
  }

  @Test
  @AtLimit("related volumes whose replicas, disk class or compression change")
  void theReplicasOf350ClonesChangeTogetherAndThoseOf400AreRefused() {
    take("db:monday");
    addClones(0, 350);
    catalog.change(db.name(), TWO_COPIES);
    assertThat(catalog.list()).hasSize(351).allMatch(volume -> volume.live().replicas() == 2);
    addClones(350, 400);

    assertThatThrownBy(
            () -> catalog.change(db.name(), Json.MAPPER.createObjectNode().put("replicas", 3)))
        .hasMessageContainingAll("linked clones", "remove labels");

    assertThat(catalog.list()).allMatch(volume -> volume.live().replicas() == 2);
  }

  private void addClones(int from, int to) {
    ObjectNode properties = Json.MAPPER.createObjectNode().put("sizeBytes", 2 << 20);
    properties.put("replicas", catalog.find(db.name()).orElseThrow().live().replicas());
    properties.set(Labels.FIELD, LABELS.json());
    for (int i = from; i < to; i++) {
      lineages.clone(MONDAY, VolumeProperties.read(new VolumeName(Longest.name(i)), properties));
    }
  }
}
