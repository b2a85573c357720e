package io.sandrift.volume.repartition;

import static io.sandrift.volume.repartition.PlanMakerTest.rebalancing;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plans for replicated partitions. Servers and zones are letters. */
@Tag("S12")
class ReplicaPlansTest {

  private static final long GIB = 1L << 30;

  @Test
  void emptyingAServerMovesItsSecondariesTooEachToAServerWithoutACopy() {
    assertThat(moves(plan("xxx", removing("a"), "ab", "ca", "bc")))
        .containsExactly("0 a>c", "1 a>b");
  }

  @Test
  void aCopyKeepsOutOfTheZoneOfTheOther() {
    assertThat(moves(plan("xyyyx", removing("a"), "ab", "ab"))).containsExactly("0 a>e", "1 a>e");
  }

  @Test
  void bothCopiesMoveWhenBothServersLeave() {
    assertThat(moves(plan("xyxxy", removing("ab"), "ab"))).containsExactly("0 a>c", "0 b>e");
  }

  @Test
  void aServerThatIsGoneIsEmptiedFromTheOtherCopies() {
    assertThat(moves(plan("xx", removing("z"), "az"))).containsExactly("0 z>b");
  }

  @Test
  void aReplacementThatIsInFlightIsWaitedFor() {
    assertThat(moves(plan("xx", removing("z"), "abz"))).containsExactly("0 z>b");
  }

  @Test
  void tooFewServersForTheReplicasAreRefusedWithARemedy() {
    assertThat(((PlanResult.Refused) plan("xy", removing("a"), "ab")).reason())
        .contains("has 2 copies", "only 1 server", "'sandrift volume replicas v 1'");
  }

  @Test
  void everyCopyTakesSpace() {
    assertThat(planned(plan("xxx", removing("a"), "ab", "ba")).effects())
        .extracting(effect -> effect.usedBytesBefore() / GIB + ">" + effect.usedBytesAfter() / GIB)
        .containsExactly("2>0", "2>2", "0>2");
  }

  @Test
  void aServerThatJoinsGetsItsShareOfCopiesAndOfPrimaries() {
    String[] partitions = "ab bc ca ac ba cb ab bc ca ac ba cb".split(" ", -1);
    assertThat(planned(plan("wxyz", PlanRequest.adding(new ServerId("d")), partitions)).moves())
        .hasSize(6)
        .filteredOn(move -> partitions[move.partition()].startsWith(move.from().value()))
        .hasSize(3);
  }

  @Test
  void rebalancingLosesNoZone() {
    assertThat(moves(plan("xyy", rebalancing(Rebalance.CAPACITY), "ab", "ab", "ab", "ab")))
        .containsExactly("0 b>c");
  }

  /**
   * Plans for a volume of two replicas.
   *
   * @param zones the zone of each server that is alive, from server a on
   * @param partitions the servers of each
   */
  private static PlanResult plan(String zones, PlanRequest request, String... partitions) {
    List<ServerFacts> servers = new ArrayList<>();
    for (int i = 0; i < zones.length(); i++) {
      ServerId id = new ServerId(Character.toString('a' + i));
      servers.add(
          new ServerFacts(
              id, 1, 100 * GIB, 50 * GIB, 0, false, zones.substring(i, i + 1), Map.of()));
    }
    VolumeFacts volume =
        new VolumeFacts(
            new VolumeName("v"),
            VolumeId.random(),
            Stream.of(partitions)
                .map(at -> PartitionFacts.of(PartitionState.first(ids(at)), 2, GIB, 0))
                .toList(),
            "",
            Set.of(),
            0);
    return PlanMaker.plan(new ClusterFacts(servers, List.of(volume)), request, 0);
  }

  private static PlanRequest removing(String servers) {
    return new PlanRequest(Set.of(), Set.copyOf(ids(servers)), Rebalance.NONE, Set.of());
  }

  private static List<ServerId> ids(String letters) {
    return letters.chars().mapToObj(Character::toString).map(ServerId::new).toList();
  }

  private static Plan planned(PlanResult planning) {
    return ((PlanResult.Planned) planning).plan();
  }

  private static List<String> moves(PlanResult planning) {
    return planned(planning).moves().stream()
        .map(move -> move.partition() + " " + move.from() + ">" + move.to())
        .toList();
  }
}
