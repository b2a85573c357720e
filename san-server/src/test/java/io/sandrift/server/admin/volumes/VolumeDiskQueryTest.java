package io.sandrift.server.admin.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.disks.DiskShare;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.volumes.VolumeView.Place;
import io.sandrift.volume.balance.Standing;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D3")
class VolumeDiskQueryTest {
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");

  /** The copy of the second partition at b is out of sync. */
  private static final PartitionMap MAP =
      new PartitionMap(
          new VolumeId(new UUID(1, 1)),
          1,
          List.of(
              PartitionState.first(List.of(A, B)),
              new PartitionState(2, List.of(A, B), List.of(A))));

  private static List<Place> places(String pin, Standing standing) {
    List<DiskShare> atA =
        List.of(
            new DiskShare("d1", "ssd", 9, List.of(0)), new DiskShare("d2", "hdd", 9, List.of(1)));
    return VolumeDiskQuery.view(MAP, pin, Map.of(A, atA), (lineage, partition, server) -> standing);
  }

  @Test
  void onlyAPinnedVolumeCanLieOutsideItsClass() {
    assertThat(places("ssd", Standing.NORMAL))
        .extracting(Place::outsideClass)
        .containsExactly(false, true, null);
    assertThat(places("any", Standing.NORMAL))
        .extracting(Place::outsideClass)
        .containsExactly(false, false, null);
  }

  @Test
  void aCopyThatIsAsideIsNamedThoughItsServerIsSilent() {
    assertThat(AnswerJson.write(places("any", Standing.ASIDE).get(2)))
        .hasToString("{\"server\":\"b\",\"copies\":2,\"aside\":1}");
  }

  @Test
  void aCopyThatIsOnlyBehindIsNotAside() {
    assertThat(places("any", Standing.AVOIDED)).extracting(Place::aside).containsOnly(0L);
  }
}
