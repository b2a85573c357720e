package io.sandrift.volume.lineage;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.Labels;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StoredLabelsTest extends WithLineages {
  private static final Labels GOLD = new Labels(Map.of("tier", "gold"));

  @Test
  void aVolumesLabelsSurviveOtherChangesAndItsFirstSnapshot() {
    catalog.change(db.name(), Json.MAPPER.createObjectNode().set("labels", GOLD.json()));
    catalog.grow(db.name(), 4 << 20);
    take("db:monday");
    assertThat(catalog.find(db.name()).orElseThrow().labels()).isEqualTo(GOLD);
  }

  @Test
  void aVolumesLastLabelCanBeRemoved() {
    catalog.change(db.name(), Json.MAPPER.createObjectNode().set("labels", GOLD.json()));
    catalog.change(
        db.name(),
        Json.MAPPER
            .createObjectNode()
            .set("labels", Json.MAPPER.createObjectNode().putNull("tier")));
    assertThat(catalog.find(db.name()).orElseThrow().labels()).isEqualTo(Labels.NONE);
  }

  @Test
  void aSnapshotGetsLabelsWithItsCutAndLater() {
    lineages.finish(begin("db:monday"), GOLD);
    lineages.label(MONDAY, Json.MAPPER.createObjectNode().put("zone", "a"));
    SnapshotPoint monday = lineage().points().get(0);
    assertThat(
            lineages.labels().readAll(List.of(monday), point -> db, point -> point).apply(monday))
        .hasToString("tier=gold,zone=a");
  }

  @Test
  void aSnapshotsLabelsAreDeletedWithIt() throws Exception {
    lineages.finish(begin("db:monday"), GOLD);
    String path = SnapshotLabels.path(db, lineage().points().get(0));
    assertThat(zookeeper.checkExists().forPath(path)).isNotNull();
    lineages.delete(MONDAY, (any, point) -> {});
    assertThat(zookeeper.checkExists().forPath(path)).isNull();
  }
}
