package io.sandrift.volume.placement;

import static io.sandrift.volume.placement.ModelPartition.id;
import static io.sandrift.volume.placement.ModelPartition.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Locality;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.Fullness;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A disk of server a is lost, with a copy of 100 bytes. The other copy is at b. */
@Tag("D3")
class LossForecastTest {
  private static final VolumeName NAME = new VolumeName("db");
  private static final LineageSpec SPEC =
      new LineageSpec(
          ModelPartition.VOLUME, NAME, NAME, false, 100, 1, 1, 2, 1, "", Locality.STRIPED);

  @ParameterizedTest
  @CsvSource({"200,200,a", "100,200,c", "0,200,c", "0,100,''"})
  void itIsRebuiltOnTheOtherDisksOrElseAtAnotherServer(long leftAtA, long atC, String heir) {
    LossForecast forecast = forecast(leftAtA, atC, Map.of());
    assertThat(forecast.arriving.keySet()).containsExactlyElementsOf(ids(heir));
    assertThat(forecast.unrepairable).hasSize(heir.isEmpty() ? 1 : 0);
  }

  @ParameterizedTest
  @CsvSource({"1,1,a", "2,1,c", "2,2,''"})
  void itNeedsItsSpaceOnOneDisk(int disksAtA, int disksAtC, String heir) {
    LossForecast forecast =
        forecast(
            200,
            200,
            Map.of(
                id('a'), Collections.nCopies(disksAtA, new Fullness(200 / disksAtA, 0)),
                id('c'), Collections.nCopies(disksAtC, new Fullness(200 / disksAtC, 0))));

    assertThat(forecast.arriving.keySet()).containsExactlyElementsOf(ids(heir));
    assertThat(forecast.unrepairable).hasSize(heir.isEmpty() ? 1 : 0);
  }

  private static LossForecast forecast(
      long leftAtA, long atC, Map<ServerId, List<Fullness>> disks) {
    ClusterSpace space =
        ClusterSpace.UNKNOWN
            .with(id('a'), empty(leftAtA))
            .with(id('b'), empty(900))
            .with(id('c'), empty(atC));
    PartitionMap map = new PartitionMap(SPEC.id(), 0, List.of(PartitionState.first(ids("ab"))));
    return new LossForecast(
        List.of(new LossForecast.Stored(SPEC, map, List.of(100L), Map.of(0, id('a')))),
        new ModelPartition("xyz", 2, "ab", "ab").servers(),
        space,
        disks);
  }

  private static ClusterSpace.Server empty(long capacity) {
    return new ClusterSpace.Server(new Fullness(capacity, 0), 0);
  }
}
