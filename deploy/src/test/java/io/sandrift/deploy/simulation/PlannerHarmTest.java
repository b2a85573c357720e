package io.sandrift.deploy.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.deploy.simulation.SecondFaultTrial.Fault;
import io.sandrift.load.Seeds;
import io.sandrift.volume.balance.PlannerDecision.ActionKind;
import io.sandrift.volume.balance.ReplicaMove;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The planner never leaves data less safe than doing nothing would. */
@Tag("D2")
@Tag("D3")
class PlannerHarmTest {

  private static final List<SecondFaultTrial> trials = new ArrayList<>();

  @BeforeAll
  static void runEachSeedWithThePlannerOnAndOff() {
    // The first seeds always run, since the last three tests confirm which cases they cover.
    LongStream.range(0, SecondFaultTrial.KINDS).forEach(PlannerHarmTest::addTrials);
    Seeds.each(
        SecondFaultTrial.KINDS,
        seed -> {
          if (seed < 0 || seed >= SecondFaultTrial.KINDS) {
            addTrials(seed);
          }
        });
  }

  private static void addTrials(long seed) {
    trials.add(new SecondFaultTrial(seed));
    if (seed % 4 == 0) {
      trials.add(new SecondFaultTrial(seed, SecondFaultTrial.Trouble.LOCAL_VOLUMES));
    }
  }

  @AfterAll
  static void forgetThem() {
    trials.clear();
  }

  @Test
  void itLosesNoMoreWrites() {
    assertThat(partitionsWhere((on, off) -> on.hasLostWrites() && !off.hasLostWrites())).isEmpty();
  }

  /**
   * A disk that dies holds other copies after a move, so it may meet another partition's bad block.
   * That is chance only if faults have hit as many copies as the volume asks for.
   */
  @Test
  void itLosesNoMoreOldBlocks() {
    assertThat(
            partitionsWhere(
                (on, off) ->
                    on.hasLostTheOldBlock()
                        && !off.hasLostTheOldBlock()
                        && on.hits < on.volume.copies))
        .isEmpty();
  }

  @Test
  void itLeavesNoPartitionUnreachableForLonger() {
    assertThat(partitionsWhere((on, off) -> on.unreachableSeconds > off.unreachableSeconds))
        .isEmpty();
  }

  /**
   * Counts until a disk dies, since chance decides where its copies are rebuilt. Chance also
   * decides which disk fills first; so where writes are refused anyway, a tenth more count as
   * equal.
   */
  @Test
  void itRefusesNoMoreWrites() {
    assertThat(
            trials.stream()
                .filter(trial -> 10 * trial.refusedOn > 11 * trial.refusedOff)
                .map(
                    trial ->
                        trial.explain(
                            "%d bytes, not %d".formatted(trial.refusedOn, trial.refusedOff))))
        .isEmpty();
  }

  /** This covers a second fault at every other disk and time, too. */
  @Test
  void itNeverLeavesOneCopyWhileNothingHasFailed() {
    assertThat(
            trials.stream()
                .filter(trial -> !trial.exposed.isEmpty())
                .map(trial -> trial.explain(trial.exposed)))
        .isEmpty();
  }

  @Test
  void theSeedsMeetEachLeverWithEachFault() {
    for (ActionKind lever : ActionKind.values()) {
      assertThat(trials)
          .filteredOn(trial -> trial.trouble.lever == lever && trial.hasMetTheLever)
          .extracting(trial -> trial.fault)
          .as("the faults after %s", lever)
          .contains(Fault.values());
    }
  }

  @Test
  void theSeedsMoveCopiesForEachGoal() {
    assertThat(
            trials.stream()
                .flatMap(trial -> trial.on.shifts.stream())
                .map(ReplicaMove::goal)
                .distinct())
        .contains(ReplicaMove.Goal.values());
  }

  @Test
  void theSeedsAreHardEnoughToCostDataAndWritesWithoutThePlanner() {
    assertThat(trials).anyMatch(trial -> trial.refusedOff > 0);
    assertThat(trials.stream().flatMap(trial -> trial.off.partitions.stream()))
        .anyMatch(ModelPartition::hasLostTheOldBlock);
  }

  private static List<String> partitionsWhere(BiPredicate<ModelPartition, ModelPartition> isWorse) {
    List<String> found = new ArrayList<>();
    for (SecondFaultTrial trial : trials) {
      List<ModelPartition> worse =
          IntStream.range(0, trial.on.partitions.size())
              .filter(p -> isWorse.test(trial.on.partitions.get(p), trial.off.partitions.get(p)))
              .mapToObj(trial.on.partitions::get)
              .toList();
      if (!worse.isEmpty()) {
        found.add(trial.explain(worse));
      }
    }
    return found;
  }
}
