package io.sandrift.volume.repartition;

import static io.sandrift.volume.repartition.PlanMakerTest.rebalancing;
import static io.sandrift.volume.repartition.PlanMakerTest.single;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plans that can be worked out by hand, each to the last partition. */
@Tag("S12")
class PlanExamplesTest {

  private static final long GIB = 1L << 30;
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final ServerId C = new ServerId("c");

  // ---- Room.

  @Test
  void twoPercentOfADiskIsLeftForClientWrites() {
    ServerFacts full = new ServerFacts(B, 1, 100 * GIB, 12 * GIB, 0, false, "", Map.of());
    assertThat(full.usableBytes()).isEqualTo(10 * GIB);
    assertThat(new ServerFacts(B, 1, 100 * GIB, GIB, 0, false, "", Map.of()).usableBytes())
        .isZero();
    assertThat(plan(PlanRequest.removing(A), List.of(idle(A), full), on(A, 10)).moves()).hasSize(1);
    assertThat(refusal(PlanRequest.removing(A), List.of(idle(A), full), on(A, 11)))
        .isEqualTo(
            "the plan doesn't fit: 11GiB have to find a place, and b has room for 10GiB of 100GiB;"
                + " none could take partition 0 of volume 'v0' (11GiB) any more. Room is missing for 11GiB of copies. Add a server, or"
                + " delete something");
  }

  @Test
  void allPartitionsSentToAServerFitThereTogether() {
    List<ServerFacts> servers =
        List.of(idle(A), new ServerFacts(B, 1, 100 * GIB, 12 * GIB, 0, false, "", Map.of()));
    assertThat(plan(PlanRequest.removing(A), servers, on(A, 6, 4)).bytes()).isEqualTo(10 * GIB);
    assertThat(refusal(PlanRequest.removing(A), servers, on(A, 6, 5))).contains("partition 1");
    assertThat(plan(PlanRequest.adding(B), servers, on(A, 11, 11)).moves()).isEmpty();
    assertThat(plan(rebalancing(Rebalance.CAPACITY), servers, on(A, 11, 11)).moves()).isEmpty();
  }

  @Test
  void theLargestPartitionsAreGivenTheirPlacesFirst() {
    List<ServerFacts> servers =
        List.of(
            idle(A),
            new ServerFacts(B, 1, 100 * GIB, 12 * GIB, 0, false, "", Map.of()),
            new ServerFacts(C, 1, 100 * GIB, 6 * GIB, 0, false, "", Map.of()));
    Plan plan = plan(PlanRequest.removing(A), servers, on(A, 2, 2, 10));
    assertThat(plan.moves())
        .extracting(Move::partition, Move::to)
        .containsExactlyInAnyOrder(
            org.assertj.core.groups.Tuple.tuple(0, C),
            org.assertj.core.groups.Tuple.tuple(1, C),
            org.assertj.core.groups.Tuple.tuple(2, B));
  }

  // ---- Servers that join or leave.

  @Test
  void aServerThatJoinsTakesFromTheServerThatHasMost() {
    Plan plan =
        plan(
            PlanRequest.adding(C), List.of(idle(A), idle(B), idle(C)), volume(0, A, A, A, A, B, B));
    assertThat(plan.moves()).extracting(Move::from).containsExactly(A, A);
    assertThat(plan.moves()).extracting(Move::to).containsOnly(C);
    assertThat(plan.leastBytes()).isEqualTo(2 * GIB);
    assertThat(plan.purpose()).isEqualTo("add c");
    assertThat(
            plan(
                    PlanRequest.adding(C),
                    List.of(idle(A), idle(B), idle(C)),
                    volume(0, A, A, A, B, B, B, B, B))
                .moves())
        .as("two of eight, though a has more than its share as well")
        .extracting(Move::from)
        .containsExactly(B, B);
  }

  @Test
  void whichPartitionsGoToAServerThatJoinsIsChosenByTheirBytes() {
    List<ServerFacts> servers = List.of(idle(A), idle(B));
    assertThat(plan(PlanRequest.adding(B), servers, on(A, 4, 4, 4, 1, 3, 8)).moves())
        .as("three of 4 GiB are half")
        .extracting(Move::partition)
        .containsExactly(0, 1, 2);
    assertThat(plan(PlanRequest.adding(B), servers, on(A, 5, 5, 5, 1)).moves())
        .as("two of 5 GiB would be more than half")
        .extracting(Move::partition)
        .containsExactly(3, 0);
    assertThat(plan(PlanRequest.adding(B), servers, on(A, 1, 9, 4, 2)).moves())
        .as("half of the partitions, though there is 1 GiB left to the half")
        .extracting(Move::partition)
        .containsExactly(3, 2);
  }

  @Test
  void theExistingPartitionsOfAJoiningServerCount() {
    Plan plan =
        plan(
            PlanRequest.adding(B),
            List.of(idle(A), idle(B)),
            volume(
                single(A, 2 * GIB, 0),
                single(A, 2 * GIB, 0),
                single(A, 8 * GIB, 0),
                single(B, 4 * GIB, 0)));
    assertThat(plan.moves()).extracting(Move::partition).containsExactly(0);
    assertThat(plan.leastBytes()).isEqualTo(4 * GIB);
  }

  @Test
  void sharesSmallerThanAPartitionAddUpOverTheVolumes() {
    Plan plan =
        plan(
            PlanRequest.adding(B),
            List.of(idle(A), idle(B)),
            volume(0, A),
            volume(1, A),
            volume(2, A));
    assertThat(plan.moves())
        .extracting(move -> move.volume().value())
        .as("every other volume")
        .containsExactly("v1");
  }

  @Test
  void aServerThatHasNoMoreThanItsShareGivesNothing() {
    Plan plan =
        plan(
            PlanRequest.adding(B),
            List.of(idle(A), idle(B), idle(C)),
            volume(single(A, 10 * GIB, 0), single(A, 10 * GIB, 0), single(C, GIB, 0)));
    assertThat(plan.moves()).as("what a could give is more than b's share").isEmpty();
  }

  @Test
  void theServerWithMoreRoomTakesThePartitionWhenTwoLackAsMuch() {
    List<ServerFacts> servers =
        List.of(
            idle(A), idle(B), new ServerFacts(C, 1, 100 * GIB, 50 * GIB, 0, false, "", Map.of()));
    assertThat(plan(PlanRequest.removing(A), servers, on(A, 1)).moves())
        .extracting(Move::to)
        .containsExactly(B);
  }

  @Test
  void aServerThatIsGoneCanLeaveAVolumeOfWhichItHasNothing() {
    List<ServerFacts> servers = List.of(idle(A), idle(B));
    PlanRequest ofV0 =
        new PlanRequest(Set.of(), Set.of(C), Rebalance.NONE, Set.of(new VolumeName("v0")));
    assertThat(plan(ofV0, servers, volume(0, A), volume(1, C)).moves()).isEmpty();
    assertThat(refusal(ofV0, servers, volume(0, C))).contains("'c' is not alive");
    assertThat(refusal(ofV0, servers, volume(0, A)))
        .isEqualTo("there is no server 'c' (alive: a, b)");
  }

  @Test
  void aServerOfTwiceTheWeightTakesTwiceAsMuch() {
    List<ServerFacts> servers =
        List.of(idle(A), new ServerFacts(B, 2, 100 * GIB, 100 * GIB, 0, false, "", Map.of()));
    assertThat(plan(PlanRequest.adding(B), servers, volume(0, A, A, A, A, A, A)).moves())
        .hasSize(4);
  }

  @Test
  void aLeavingServersPartitionsAreSharedAmongTheOthers() {
    Plan plan =
        plan(
            PlanRequest.removing(A),
            List.of(idle(A), idle(B), idle(C)),
            volume(0, A, A, A, B, B, C));
    assertThat(plan.moves()).extracting(Move::to).containsExactlyInAnyOrder(B, C, C);
    assertThat(plan.leastBytes()).isEqualTo(3 * GIB);
  }

  @Test
  void aRefusalNamesTheNeededAndTheAvailableSpace() {
    List<ServerFacts> servers = List.of(idle(B), idle(A));
    assertThat(refusal(PlanRequest.adding(C), servers, on(A, 1)))
        .isEqualTo("server 'c' is not alive; start it, then repeat (alive: a, b)");
    PlanRequest ofW =
        new PlanRequest(Set.of(A), Set.of(), Rebalance.NONE, Set.of(new VolumeName("w")));
    assertThat(refusal(ofW, servers, on(A, 1))).isEqualTo("there is no volume 'w'");
  }

  @Test
  @Tag("D3")
  void aPinnedVolumeGoesToAServerWithoutItsClassOnlyIfItMust() {
    VolumeFacts any = volume(0, A, A, A, A, A, A);
    VolumeFacts pinned =
        new VolumeFacts(any.name(), any.id(), any.partitions(), "ssd", Set.of(B), 0);
    List<ServerFacts> servers = List.of(idle(A), idle(B), idle(C));

    assertThat(plan(PlanRequest.adding(B), servers, pinned).moves()).isEmpty();
    for (PlanRequest request : List.of(PlanRequest.removing(A), rebalancing(Rebalance.CAPACITY))) {
      assertThat(plan(request, servers, pinned).moves()).extracting(Move::to).containsOnly(C);
    }
    assertThat(plan(PlanRequest.removing(A), servers.subList(0, 2), pinned).moves()).hasSize(6);
  }

  // ---- Rebalancing.

  @Test
  void twoPartitionsChangePlacesWhereOneMoveWouldOverloadTheOtherServer() {
    Plan plan =
        plan(
            rebalancing(Rebalance.LOAD),
            List.of(busy(A, 0.9), busy(B, 0.5)),
            volume(
                Stream.of(A, A, B, B)
                    .map(owner -> single(owner, GIB, 100))
                    .toArray(PartitionFacts[]::new)));
    assertThat(plan.moves()).extracting(Move::to).containsExactly(B, A);
  }

  @Test
  void balancingByCapacityGivesALargerDiskMore() {
    List<ServerFacts> servers =
        List.of(idle(A), new ServerFacts(B, 1, 200 * GIB, 200 * GIB, 0, false, "", Map.of()));
    Plan plan = plan(rebalancing(Rebalance.CAPACITY), servers, volume(0, A, A, A, A, A, A));
    assertThat(plan.moves()).hasSize(4);
    assertThat(plan.leastBytes()).isEqualTo(4 * GIB);
    assertThat(plan.effects())
        .containsExactly(
            new ServerEffect(A, 6, 2, 6 * GIB, 2 * GIB, 100 * GIB, 0, 0),
            new ServerEffect(B, 0, 4, 0, 4 * GIB, 200 * GIB, 0, 0));
  }

  @Test
  void balancingByCapacityMovesTheLargestPartitionThatFitsBothGaps() {
    Plan plan =
        plan(rebalancing(Rebalance.CAPACITY), List.of(idle(A), idle(B)), on(A, 1, 9, 4, 2, 0));
    assertThat(plan.moves()).extracting(Move::partition).containsExactly(0, 3, 2);
    assertThat(plan.leastBytes()).isEqualTo(8 * GIB);
  }

  @Test
  void balancingByLoadMovesHalfOfTheBusyServersLoad() {
    List<ServerFacts> servers =
        List.of(new ServerFacts(A, 1, 100 * GIB, 50 * GIB, 0.8, false, "", Map.of()), idle(B));
    VolumeFacts volume =
        new VolumeFacts(
            new VolumeName("v0"),
            new VolumeId(new UUID(0, 0)),
            List.of(single(A, GIB, 300), single(A, GIB, 100), single(A, GIB, 200)),
            "",
            Set.of(),
            0);
    Plan plan = plan(rebalancing(Rebalance.LOAD), servers, volume);
    assertThat(plan.moves()).extracting(Move::partition).containsExactly(0);
    assertThat(plan.leastBytes()).isEqualTo(GIB);
    for (ServerEffect effect : plan.effects()) {
      assertThat(effect.pressureAfter()).isCloseTo(0.4, within(1e-9));
    }
    assertThat(plan.effects()).extracting(ServerEffect::pressureBefore).containsExactly(0.8, 0.0);
  }

  @Test
  void aPartitionAddsLessPressureToAStrongerServer() {
    List<ServerFacts> servers =
        List.of(
            new ServerFacts(A, 1, 100 * GIB, 50 * GIB, 0.8, false, "", Map.of()),
            new ServerFacts(B, 4, 100 * GIB, 50 * GIB, 0, false, "", Map.of()));
    VolumeFacts volume =
        new VolumeFacts(
            new VolumeName("v0"),
            new VolumeId(new UUID(0, 0)),
            List.of(single(A, GIB, 300), single(A, GIB, 100)),
            "",
            Set.of(),
            0);
    Plan plan = plan(rebalancing(Rebalance.LOAD), servers, volume);
    assertThat(plan.moves()).extracting(Move::partition).containsExactly(0);
    assertThat(plan.effects().get(1).pressureAfter()).isCloseTo(0.15, within(1e-9));
  }

  @Test
  void twoEquallyBusyServersBothGiveToAnIdleServer() {
    List<ServerFacts> servers = List.of(busy(A, 0.8), busy(B, 0.8), idle(C));
    Plan plan =
        plan(
            rebalancing(Rebalance.LOAD),
            servers,
            volume(
                Stream.of(A, A, A, A, B, B, B, B)
                    .map(owner -> single(owner, GIB, 100))
                    .toArray(PartitionFacts[]::new)));
    assertThat(plan.moves()).extracting(Move::from).containsExactlyInAnyOrder(A, B);
    assertThat(plan.moves()).extracting(Move::to).containsOnly(C);
  }

  @Test
  void balancingByLoadLeavesAboutEquallyBusyServersAlone() {
    Plan plan =
        plan(
            rebalancing(Rebalance.LOAD),
            List.of(busy(A, 0.8), busy(B, 0.75)),
            volume(single(A, GIB, 780), single(A, GIB, 20), single(B, GIB, 750)));
    assertThat(plan.moves()).isEmpty();
  }

  @Test
  void aLeavingServersLoadIsSharedOutAsWell() {
    PlanRequest request = new PlanRequest(Set.of(), Set.of(C), Rebalance.LOAD, Set.of());
    Plan plan =
        plan(
            request,
            List.of(idle(A), idle(B), busy(C, 0.8)),
            volume(single(C, GIB, 100), single(C, GIB, 100), single(A, GIB, 0), single(A, GIB, 0)));
    assertThat(plan.moves()).extracting(Move::to).containsExactlyInAnyOrder(A, B);
  }

  // ---- Plans as values and as JSON.

  @Test
  void aReversedPlanListsItsEffects() {
    Plan plan = plan(PlanRequest.removing(A), List.of(idle(A), idle(B)), on(A, 1, 2));
    Plan back = plan.reversed();
    assertThat(back.purpose()).isEqualTo("undo remove a");
    assertThat(back.leastBytes()).isEqualTo(3 * GIB);
    assertThat(back.effects())
        .containsExactly(
            new ServerEffect(A, 0, 2, 0, 3 * GIB, 100 * GIB, 0, 0),
            new ServerEffect(B, 2, 0, 3 * GIB, 0, 100 * GIB, 0, 0));
  }

  @Test
  void aPurposeDescribesTheWholeRequest() {
    assertThat(
            new PlanRequest(Set.of(B, A), Set.of(C), Rebalance.LOAD, Set.of(new VolumeName("v"))))
        .hasToString("add a, add b, remove c, rebalance load, volume v");
    assertThat(rebalancing(Rebalance.CAPACITY)).hasToString("rebalance capacity");
  }

  @Test
  void aPlanMovesNoPartitionTwiceNorToWhereItIs() {
    Move move = new Move(new VolumeName("v"), new VolumeId(new UUID(0, 0)), 0, A, B, 1);
    assertThatThrownBy(() -> new Plan("p", List.of(move, move), 0, List.of()))
        .hasMessageContaining("twice");
    assertThatThrownBy(() -> new Move(move.volume(), move.volumeId(), 0, A, A, 1))
        .hasMessageContaining("from a to a");
  }

  @Test
  void anUnreadablePlanIsRefusedWithAReason() {
    ObjectNode node = JsonNodeFactory.instance.objectNode();
    assertThatThrownBy(() -> PlanTrees.decode(node)).hasMessageContaining("no repartition plan");
    assertThatThrownBy(() -> PlanTrees.decode(node.arrayNode()))
        .hasMessageContaining("no repartition plan");
    node.put("format", 1);
    assertThatThrownBy(() -> PlanTrees.decode(node)).hasMessageContaining("'moves' is missing");
    node.putArray("moves").addObject().put("volume", "v");
    assertThatThrownBy(() -> PlanTrees.decode(node)).hasMessageContaining("'volumeId' is missing");
    node.put("moves", 3);
    assertThatThrownBy(() -> PlanTrees.decode(node)).hasMessageContaining("'moves' is no list");
  }

  @Test
  void aPlanOfMoreMovesThanCanBeKeptIsNotReadToItsEnd() {
    Plan one = new Plan("p", List.of(), 0, List.of());
    ObjectNode node = PlanJson.encode(one);
    ObjectNode move =
        (ObjectNode)
            PlanJson.encode(
                    new Plan(
                        "p",
                        List.of(
                            new Move(
                                new VolumeName("v"), new VolumeId(new UUID(0, 0)), 0, A, B, 1)),
                        0,
                        List.of()))
                .at("/moves/0");
    IntStream.rangeClosed(0, PlanReader.MAX_MOVES).forEach(i -> node.withArray("/moves").add(move));
    assertThatThrownBy(() -> PlanTrees.decode(node)).hasMessageContaining("more than 100000");
  }

  @Test
  void onlyAPlanThatIsOverHasAnEnd() {
    Plan plan = new Plan("p", List.of(), 0, List.of());
    Instant now = Instant.ofEpochSecond(9);
    PlanRecord record =
        new PlanRecord(1, plan, PlanState.RUNNING, 5, "me", Instant.EPOCH, null, "", 0);
    assertThat(record.as(PlanState.PAUSED, now, "x").ended()).isNull();
    assertThat(record.as(PlanState.FAILED, now, "x").ended()).isEqualTo(now);
    assertThat(record.at(7).bytesPerSecond()).isEqualTo(7);
    assertThatThrownBy(() -> record.at(-1)).hasMessageContaining("-1");
  }

  // ---- Standings.

  private static ServerFacts idle(ServerId server) {
    return new ServerFacts(server, 1, 100 * GIB, 100 * GIB, 0, false, "", Map.of());
  }

  private static ServerFacts busy(ServerId server, double pressure) {
    return new ServerFacts(server, 1, 100 * GIB, 50 * GIB, pressure, false, "", Map.of());
  }

  private static VolumeFacts volume(PartitionFacts... partitions) {
    return new VolumeFacts(
        new VolumeName("v0"), new VolumeId(new UUID(0, 0)), List.of(partitions), "", Set.of(), 0);
  }

  /** A volume that is wholly on one server, with the given GiB in each partition. */
  private static VolumeFacts on(ServerId server, long... gib) {
    return new VolumeFacts(
        new VolumeName("v0"),
        new VolumeId(new UUID(0, 0)),
        Arrays.stream(gib).mapToObj(size -> single(server, size * GIB, 0)).toList(),
        "",
        Set.of(),
        0);
  }

  /** A volume with 1 GiB in each partition. */
  private static VolumeFacts volume(int number, ServerId... owners) {
    return new VolumeFacts(
        new VolumeName("v" + number),
        new VolumeId(new UUID(0, number)),
        Arrays.stream(owners).map(owner -> single(owner, GIB, 0)).toList(),
        "",
        Set.of(),
        0);
  }

  private static Plan plan(PlanRequest request, List<ServerFacts> servers, VolumeFacts... volumes) {
    PlanResult planning =
        PlanMaker.plan(new ClusterFacts(servers, List.of(volumes)), request, 100e6);
    assertThat(planning).isInstanceOf(PlanResult.Planned.class);
    return ((PlanResult.Planned) planning).plan();
  }

  private static String refusal(
      PlanRequest request, List<ServerFacts> servers, VolumeFacts... volumes) {
    PlanResult planning =
        PlanMaker.plan(new ClusterFacts(servers, List.of(volumes)), request, 100e6);
    assertThat(planning).isInstanceOf(PlanResult.Refused.class);
    return ((PlanResult.Refused) planning).reason();
  }
}
