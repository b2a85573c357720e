package io.sandrift.server.distribution.policy;

import static io.sandrift.server.distribution.policy.LinkedCluster.id;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.sample.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the policies on servers whose clients wait, or fail. */
@Tag("S2")
class WaitingClientsTest {

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void sessionsOnOneFullLinkAreSpreadWithoutOvershoot(long seed) {
    LinkedCluster cluster = new LinkedCluster(seed, 12, 0, 0);
    cluster.run(660);
    assertThat(places(cluster)).containsExactly(4, 4, 4);
    assertThat(cluster.moves).hasSize(8);
  }

  @ParameterizedTest
  @CsvSource({"1, 4", "2, 5", "3, 10", "4, 20", "5, 60"})
  void aServerThatComesLateGetsItsShareOfSessionsThatWereJustMoved(long seed, int lateSeconds) {
    LinkedCluster cluster = new LinkedCluster(seed, 12, 0, 0);
    cluster.draining.addAll(List.of(1, 2));
    cluster.run(20);
    cluster.draining.remove(1);
    cluster.run(lateSeconds);
    cluster.draining.remove(2);
    cluster.run(40);
    assertThat(places(cluster)).containsExactly(4, 4, 4);
    cluster.run(600);
    assertThat(cluster.moves).hasSizeLessThanOrEqualTo(10);
  }

  @Test
  @Tag("S10")
  void aSessionMovesOnEarlyOnlyOnce() {
    LinkedCluster cluster = new LinkedCluster(1, 24, 0, 0, 0);
    cluster.draining.addAll(List.of(2, 3));
    cluster.run(35);
    cluster.draining.remove(2);
    cluster.run(40);
    cluster.draining.remove(3);
    cluster.run(40);
    assertThat(
            cluster.moves.stream().collect(groupingBy(SessionMove::session, counting())).values())
        .contains(2L)
        .allMatch(moves -> moves <= 2);
  }

  @Test
  @Tag("S10")
  void aSessionDoesNotReturnEarlyToAServerThatWasAwayForAMoment() {
    LinkedCluster cluster = new LinkedCluster(1, 12, 0);
    cluster.run(20);
    cluster.draining.add(0);
    cluster.run(2);
    cluster.draining.clear();
    cluster.mbits[0] = 125;
    cluster.run(100);
    assertThat(places(cluster)).containsExactly(6, 6);
    cluster.run(60);
    assertThat(cluster.sessionsAt(0)).isGreaterThan(6);
  }

  @ParameterizedTest
  @Tag("S10")
  @CsvSource({"1, 20, 2", "2, 20, 2", "3, 40, 3", "4, 8, 1", "5, 1, 0"})
  void aSlowLinkIsRelievedWithinAMinuteAndThenNothingMoves(long seed, int mbits, int most) {
    LinkedCluster cluster = new LinkedCluster(seed, 4, 4, 4);
    cluster.run(30);
    cluster.mbits[1] = mbits;
    cluster.run(60);
    assertThat(cluster.sessionsAt(1)).isLessThanOrEqualTo(most);
    int moves = cluster.moves.size();
    cluster.run(600);
    assertThat(cluster.moves).hasSize(moves).hasSizeLessThanOrEqualTo(5);
  }

  @ParameterizedTest
  @Tag("S10")
  @CsvSource({
    "0, 0, 0, true",
    "0, 80, 0, false",
    "0, 0, 80, false",
    "1, 12, 0, false",
    "1, 0, 12, false",
    "2, 0, 12, true"
  })
  void sessionsStayWhileTheyWaitForTheirData(
      int slow, int peersMillis, int diskMillis, boolean move) {
    LinkedCluster cluster = new LinkedCluster(1, 12, 0, 0, 0);
    cluster.queue = 8;
    cluster.locality = Map.of(id(0), 0.5, id(1), 0.5);
    Waits waits = new Waits(0, peersMillis, diskMillis, 0, 0, 0, 0, null, 0, 0);
    cluster.reported = sample -> sample.with(sample.server().equals(id(slow)) ? waits : Waits.NONE);
    cluster.run(120);
    assertThat(!cluster.moves.isEmpty()).isEqualTo(move);
  }

  @Test
  void aRepairedLinkGetsItsShareBack() {
    LinkedCluster cluster = new LinkedCluster(1, 4, 4, 4);
    cluster.mbits[1] = 20;
    cluster.run(120);
    cluster.mbits[1] = 80;
    cluster.run(120);
    assertThat(cluster.sessionsAt(1)).isBetween(3, 4);
  }

  @Test
  void sessionsThatWereJustMovedLeaveAServerThatBecomesImpaired() {
    LinkedCluster cluster = new LinkedCluster(1, 12, 0, 0);
    cluster.run(20);
    cluster.mbits[1] = 20;
    cluster.run(60);
    assertThat(cluster.sessionsAt(1)).isLessThanOrEqualTo(2);
  }

  @Test
  void aServerThatFailsCommandsIsEmptiedAndStaysEmpty() {
    LinkedCluster cluster = new LinkedCluster(1, 4, 4, 4);
    cluster.failing[1] = 1;
    cluster.run(600);
    assertThat(cluster.sessionsAt(1)).isZero();
    assertThat(cluster.moves).noneMatch(move -> move.to().equals(id(1)));
  }

  @Test
  void theOthersAreBalancedBesideAServerOfVeryHighPressure() {
    LinkedCluster cluster = new LinkedCluster(1, 9, 4, 3);
    cluster.mbits[1] = 1;
    cluster.run(200);
    cluster.mbits[0] = 50;
    cluster.run(200);
    assertThat(cluster.sessionsAt(0)).isLessThan(cluster.sessionsAt(2));
  }

  @Test
  void aServerOfAnOlderVersionIsNotTakenForIdle() {
    LinkedCluster cluster = new LinkedCluster(1, 4, 4, 4);
    cluster.old = 1;
    cluster.run(300);
    assertThat(cluster.moves).isEmpty();
  }

  @Test
  @Tag("S10")
  void aMoveThatHurtIsNotRepeated() {
    LinkedCluster cluster = new LinkedCluster(1, 4, 1);
    cluster.deceiving = 1;
    cluster.run(30);
    assertThat(cluster.moves).hasSize(1);
    cluster.mbits[1] = 400;
    cluster.run(45);
    assertThat(cluster.moves).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"least-loaded", "master", "intake", "adaptive"})
  void noPolicySendsASlowLinkMoreThanItsShareOfNewClients(String name) {
    LinkedCluster cluster = new LinkedCluster(1, 4, 4, 4);
    cluster.mbits[0] = 20;
    cluster.watch(10);
    AllocationPolicy policy = new PolicySpec(name, Map.of()).create(Loads.inputs(1));
    if (policy instanceof IntakePolicy intake) {
      intake.assume(new IntakeState(Loads.GOLD, id(0), null, 1, cluster.now()));
    }
    long sent =
        IntStream.range(0, 45)
            .mapToObj(client -> policy.allocate(Loads.request(), cluster.view(), cluster.now()))
            .filter(allocation -> allocation.orElseThrow().server().equals(id(0)))
            .count();
    assertThat(sent).isLessThanOrEqualTo(5);
  }

  @Test
  @Tag("S10")
  void aServerThatWasHotGivesNothingAwayOnceTheClusterIsIdle() {
    BalancingPolicy policy =
        (BalancingPolicy) new PolicySpec("adaptive", Map.of()).create(Loads.inputs(1));
    VirtualCluster cluster = new VirtualCluster(policy, 1);
    cluster.server("a", 32);
    cluster.server("b", 32);
    // A rebuild makes a hot. Its sessions begin to do a little only when that has ended.
    cluster.floor.put(Loads.id("a"), 1.0);
    for (int i = 0; i < 2; i++) {
      cluster.session("s" + i, "a", time -> time < 61 ? 0 : 0.2);
    }
    cluster.run(Duration.ofSeconds(60));
    cluster.floor.clear();
    cluster.run(Duration.ofMinutes(5));
    assertThat(cluster.made).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "100, 10, 0, false", // the same
    "10, 10, 0, false", // the host asks for less
    "50, 20, 0, true",
    "100, 30, 0, true", // a host with a fixed rate waits longer
    "300, 30, 0, false",
    "100, 1, 0.5, true"
  })
  void aMoveHurtsIfItsSessionIsServedWorse(
      double bytes, double millis, double failed, boolean hurts) {
    MoveGain gain =
        new MoveGain(
            new MoveGain.Performance(1, 100, 10, 0),
            new MoveGain.Performance(1, bytes, millis, failed));
    assertThat(MoveGain.in(gain.addedTo(Map.of())).orElseThrow().hasHurt()).isEqualTo(hurts);
  }

  private static List<Integer> places(LinkedCluster cluster) {
    return IntStream.range(0, cluster.mbits.length).mapToObj(cluster::sessionsAt).toList();
  }
}
