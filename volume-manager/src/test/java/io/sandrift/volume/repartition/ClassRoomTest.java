package io.sandrift.volume.repartition;

import static io.sandrift.volume.repartition.PlanMakerTest.rebalancing;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("D3")
class ClassRoomTest {
  private static final long GIB = 1L << 30;
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");

  @ParameterizedTest
  @CsvSource({"ssd,2,80,2", "ssd,0,80,0", "'',2,80,8", "'',2,1,3"})
  void aRebalancingBringsAServerNoMoreThanTheVolumesClassHasRoomFor(
      String pin, long ssdGib, long hddGib, int moves) {
    Map<String, Long> room = Map.of("ssd", ssdGib * GIB, "hdd", hddGib * GIB);
    ClusterFacts standing =
        new ClusterFacts(
            List.of(
                new ServerFacts(A, 1, 20 * GIB, 4 * GIB, 0, false, "", Map.of()),
                new ServerFacts(B, 1, 20 * GIB, 20 * GIB, 0, false, "", room)),
            List.of(
                new VolumeFacts(
                    new VolumeName("db"),
                    new VolumeId(new UUID(1, 1)),
                    Collections.nCopies(16, new PartitionFacts(A, GIB, 0, List.of(A), List.of())),
                    pin,
                    Set.of(),
                    0)));

    PlanResult planning = PlanMaker.plan(standing, rebalancing(Rebalance.CAPACITY), 0);

    assertThat(((PlanResult.Planned) planning).plan().moves()).hasSize(moves);
  }
}
