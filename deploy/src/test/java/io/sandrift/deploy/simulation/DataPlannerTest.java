package io.sandrift.deploy.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.deploy.simulation.SimulatedDisks.Disk;
import io.sandrift.deploy.simulation.SimulatedDisks.Volume;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.PlannerDecision;
import io.sandrift.volume.balance.PlannerDecision.ActionKind;
import io.sandrift.volume.balance.Standing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The planner, with three simulated servers of two disks each. */
class DataPlannerTest {
  private static final long SMALL = 64 << 20;
  private static final double HALF = SimulatedDisks.iopsOf(3);
  private static final double GREEDY = SimulatedDisks.iopsOf(100);

  private final SimulatedDisks cluster = new SimulatedDisks(BalanceMode.FULL, 1);

  DataPlannerTest() {
    cluster.addServers(3, 2);
  }

  @Test
  @Tag("D2")
  void aSlowDiskIsAvoidedFirstAndThenEmptied() {
    Volume volume = cluster.addVolume(HALF, SMALL, 0, 6);
    Disk slow = slowDown(0);

    cluster.run(60);

    assertThat(cluster.state().slow()).extracting(SlowPart::part).containsExactly(slow.part);
    assertThat(levers()).startsWith(ActionKind.AVOID, ActionKind.MOVE);
    assertThat(volume.share()).isGreaterThan(0.9);
  }

  @Test
  @Tag("D2")
  void aSlowDiskKeepsItsCopiesIfAvoidingItIsEnough() {
    Volume volume = cluster.addVolume(HALF / 4, SMALL, 0, 6);
    slowDown(0);

    cluster.run(300);

    assertThat(levers()).containsExactly(ActionKind.AVOID);
    assertThat(volume.share()).isOne();
    PlannerDecision decision = cluster.state().decisions().get(0);
    assertThat(decision.after().iops()).isGreaterThan(decision.before().iops());
  }

  @Test
  @Tag("D2")
  void slowDisksOfSeveralServersAreEmptied() {
    Volume volume = cluster.addVolume(HALF, SMALL, 0, 6);
    slowDown(0);
    slowDown(1);

    cluster.run(90);

    assertThat(levers()).contains(ActionKind.MOVE);
    assertThat(volume.share()).isGreaterThan(0.9);
  }

  @Test
  @Tag("D2")
  void aSlowDiskKeepsItsCopiesIfTheOthersLackRoom() {
    cluster.addVolume(HALF, SimulatedDisks.CAPACITY_BYTES * 9 / 40, 0, 6);
    slowDown(0);

    cluster.run(120);

    assertThat(standings()).containsExactly(Standing.AVOIDED);
    assertThat(cluster.shifts).isZero();
  }

  @Test
  @Tag("D2")
  void aDiskThatIsSlowNowAndThenStaysOutLongerEachTime() {
    cluster.mode = BalanceMode.ROLES;
    cluster.addVolume(HALF, SMALL, 0, 6);

    for (int minute = 0; minute < 60; minute++) {
      cluster.disks.get(0).speed = SimulatedDisks.SPEED / (minute % 2 == 0 ? 10 : 1);
      cluster.run(60);
    }

    assertThat(Collections.frequency(levers(), ActionKind.AVOID)).isBetween(2, 7);
  }

  @Test
  @Tag("D2")
  void aNewMasterBringsBackADiskThatIsWellAgain() {
    cluster.addVolume(HALF, SMALL, 0, 6);
    Disk slow = slowDown(0);
    cluster.run(40);
    cluster.replaceMaster();
    cluster.run(200);
    assertThat(standings()).containsExactly(Standing.AVOIDED);

    slow.speed = SimulatedDisks.SPEED;
    cluster.run(40);

    assertThat(standings()).isEmpty();
  }

  @Test
  @Tag("D2")
  void advisingNamesASlowDiskAndChangesNothing() {
    cluster.mode = BalanceMode.ADVISE;
    cluster.addVolume(HALF, SMALL, 0, 6);
    slowDown(0);

    cluster.run(300);

    assertThat(standings()).containsExactly(Standing.NORMAL);
    assertThat(cluster.shifts).isZero();
    assertThat(cluster.state().decisions()).hasSizeBetween(1, 3).allMatch(PlannerDecision::advice);
  }

  /**
   * With seed 8, some partitions have both copies on slow disks. Reading 6 GiB from such a disk
   * takes over three minutes.
   */
  @ParameterizedTest
  @CsvSource({"2, 90", "8, 240"})
  @Tag("D2")
  @Tag("long")
  void amongAThousandServersTheSlowestHostsGetNearlyTheMedian(int seed, int seconds) {
    assertThat(amongAThousand(BalanceMode.OFF, 4, seed).slowest()).isLessThan(0.3);
    assertThat(amongAThousand(BalanceMode.FULL, seconds, seed).slowest()).isGreaterThan(0.95);
  }

  @Test
  void aSeedGivesTheSameProbesInEveryJvm() {
    cluster.addVolume(HALF, SMALL, 0, 6);
    slowDown(0);
    slowDown(1);
    cluster.run(20);

    assertThat(cluster.state().slow())
        .extracting(slow -> (int) slow.speed())
        .containsExactly(83, 85);
  }

  private static SlowDiskOutcome amongAThousand(BalanceMode mode, int seconds, int seed) {
    return SlowDiskOutcome.of(mode, 1000, 0.02, 0.5, Duration.ofSeconds(seconds), seed);
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.1, 0.95, 20})
  @Tag("D3")
  void anEvenLoadMovesNothing(double utilisation) {
    cluster.addVolume(SimulatedDisks.iopsOf(6 * utilisation), SMALL, 0, 6);

    cluster.run(3600);

    assertThat(levers()).isEmpty();
  }

  @Test
  @Tag("D3")
  @Tag("long")
  void aHotVolumeSpreadsAndItsBusyDisksAreNotTakenForSlow() {
    Volume volume = cluster.addVolume(GREEDY, SMALL, 0, 2);

    cluster.run(180);
    int shifts = cluster.shifts;
    cluster.run(3 * 3600);

    assertThat(volume.iops).isGreaterThan(0.7 * SimulatedDisks.iopsOf(6));
    assertThat(levers()).doesNotContain(ActionKind.AVOID);
    assertThat(cluster.shifts).as("once it has spread").isEqualTo(shifts);
  }

  @Test
  @Tag("D3")
  void aDiskThatLeadsAllItsCopiesHandsRolesOverAndKeepsTheData() {
    Volume volume = cluster.addVolume(1.5 * HALF, SMALL, 0, 6);
    volume.partitions.stream()
        .filter(copies -> copies.get(1).equals(cluster.disks.get(0)))
        .forEach(Collections::reverse);

    cluster.run(120);

    assertThat(levers()).containsOnly(ActionKind.LEAD);
    assertThat(volume.share()).isOne();
  }

  @Test
  @Tag("D3")
  void anEmptyServerGetsItsShareAndNeverTwoCopiesOfAPartition() {
    for (int i = 0; i < 5; i++) {
      cluster.addVolume(1, SimulatedDisks.CAPACITY_BYTES / 25, 0, 6);
    }
    cluster.addServers(1, 2);

    cluster.run(1200);

    List<List<Disk>> partitions =
        cluster.volumes.stream().flatMap(volume -> volume.partitions.stream()).toList();
    assertThat(partitions)
        .noneMatch(copies -> copies.get(0).part.server().equals(copies.get(1).part.server()));
    assertThat(cluster.disks)
        .allSatisfy(
            disk ->
                assertThat(partitions)
                    .filteredOn(copies -> copies.contains(disk))
                    .hasSizeBetween(14, 16));
    assertThat(cluster.shifts).isLessThanOrEqualTo(32);
  }

  @ParameterizedTest
  @CsvSource({"90, true", "60, false"})
  @Tag("D3")
  void whileCopiesStayMissingOnlyFullDisksAreRelieved(int percentFull, boolean isRelieved) {
    cluster.addVolume(
        1, SimulatedDisks.CAPACITY_BYTES * percentFull / 100 / SimulatedDisks.PARTITIONS, 0, 2);
    cluster.lacksCopies = true;
    cluster.run(50);
    assertThat(cluster.shifts).isZero();

    cluster.run(50);
    assertThat(cluster.shifts > 0).isEqualTo(isRelieved);
  }

  @Test
  @Tag("D4")
  void aMinimumHoldsBesideAGreedyNeighbourWhichKeepsMostOfTheRest() {
    Volume greedy = cluster.addVolume(GREEDY, SMALL, 0, 6);
    Volume quiet = cluster.addVolume(500, SMALL, 0, 6);
    quiet.minIops = 500;
    cluster.run(20);

    for (int round = 0; round < 100; round++) {
      cluster.run(2);
      assertThat(quiet.share()).isGreaterThan(0.85);
      assertThat(greedy.iops).isGreaterThan(HALF);
    }
  }

  @Test
  @Tag("D4")
  void aLimitEndsWhenTheVolumeWithTheMinimumAsksForNothing() {
    cluster.addVolume(GREEDY, SMALL, 0, 6);
    Volume quiet = cluster.addVolume(500, SMALL, 0, 6);
    quiet.minIops = 500;
    cluster.run(20);

    quiet.demand = 0;
    cluster.run(120);

    assertThat(levers()).containsExactly(ActionKind.LIMIT, ActionKind.RETURN);
  }

  private Disk slowDown(int number) {
    Disk disk = cluster.disks.get(number);
    disk.speed /= 10;
    return disk;
  }

  private List<Standing> standings() {
    return cluster.state().slow().stream().map(SlowPart::standing).toList();
  }

  /** The oldest first. */
  private List<ActionKind> levers() {
    List<ActionKind> levers = new ArrayList<>();
    cluster.state().decisions().forEach(decision -> levers.add(0, decision.lever()));
    return levers;
  }
}
