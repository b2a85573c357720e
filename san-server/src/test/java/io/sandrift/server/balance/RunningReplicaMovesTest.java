package io.sandrift.server.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.replication.repartition.PlannerMoves;
import io.sandrift.volume.balance.DiskOrServer;
import io.sandrift.volume.balance.ReplicaMove;
import io.sandrift.volume.balance.ServerReport;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.PlanRecord;
import io.sandrift.volume.repartition.PlanState;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D3")
class RunningReplicaMovesTest {
  private static final VolumeId DB = VolumeId.random();
  private static final ReplicaMove BETWEEN =
      OneServer.shift(DB, 0, OneServer.THERE, OneServer.HERE, ReplicaMove.Goal.SPACE);
  private static final ReplicaMove WITHIN =
      OneServer.shift(
          DB, 1, new DiskOrServer(OneServer.A, 2, "d2"), OneServer.HERE, ReplicaMove.Goal.SPACE);

  private final List<PlanRecord> records = new ArrayList<>();
  private long nanos;

  private final PlannerMoves plans =
      new PlannerMoves() {
        @Override
        public List<PlanRecord> history() {
          return List.of();
        }

        @Override
        public OptionalLong runForPlanner(Plan plan, long bytesPerSecond) {
          return unfinished().isEmpty()
              ? OptionalLong.of(add(plan, "the planner"))
              : OptionalLong.empty();
        }

        @Override
        public void stopPlanner() {
          setState(PlanState.CANCELLED);
        }

        @Override
        public PlanState stateOf(long id) {
          return records.get((int) id).state();
        }

        @Override
        public List<PlanRecord> unfinished() {
          return records.stream().filter(record -> !record.state().isOver()).toList();
        }
      };

  private final RunningReplicaMoves shifts = new RunningReplicaMoves(plans, () -> nanos);

  @Test
  void onlyShiftsBetweenServersBecomeAPlan() {
    begin(BETWEEN, WITHIN);

    assertThat(records).hasSize(1);
    assertThat(records.get(0).plan().moves()).extracting(Move::partition).containsExactly(0);
    assertThat(shifts.inProgress()).containsExactly(BETWEEN, WITHIN);
  }

  @Test
  void thePlanWaitsForAServerThatIsNotReadyButNotForGood() {
    shifts.begin(List.of(BETWEEN), 0);
    answer(19, false, false, BETWEEN);
    assertThat(records).isEmpty();

    answer(2, false, false, BETWEEN);
    assertThat(records).hasSize(1);
  }

  @Test
  void aShiftEndsWhenItsCopyHasArrived() {
    begin(BETWEEN, WITHIN);

    answer(2, true, false, WITHIN);

    assertThat(shifts.all()).containsExactly(WITHIN);
  }

  @Test
  void aMissedAnswerEndsNoShift() {
    begin(BETWEEN, WITHIN);

    shifts.follow(Map.of());

    assertThat(shifts.all()).containsExactly(BETWEEN, WITHIN);
  }

  @Test
  void aShiftWithinAServerIsGivenUpOnlyOnceNobodyCopies() {
    begin(WITHIN);
    answer(600, true, true, WITHIN);
    assertThat(shifts.all()).containsExactly(WITHIN);

    answer(21, true, false, WITHIN);
    assertThat(shifts.isAnythingMoving()).isFalse();
  }

  @Test
  void aPausedPlanIsNotInFlight() {
    begin(BETWEEN);
    setState(PlanState.PAUSED);

    answer(600, true, false, BETWEEN);

    assertThat(shifts.all()).containsExactly(BETWEEN);
    assertThat(shifts.inProgress()).isEmpty();
  }

  @Test
  void aFailedPlanIsFollowedByFiveMinutesOfRest() {
    begin(BETWEEN);
    setState(PlanState.FAILED);
    answer(2, true, false, BETWEEN);
    answer(299, true, false);
    assertThat(shifts.all()).isEmpty();
    assertThat(shifts.isCoolingDown()).isTrue();

    answer(2, true, false);
    assertThat(shifts.isCoolingDown()).isFalse();
  }

  @Test
  void anAdministratorsPlanGoesFirst() {
    add(new Plan("drain", List.of(), 0, List.of()), "admin");

    begin(BETWEEN);

    assertThat(shifts.all()).isEmpty();
    assertThat(shifts.isCoolingDown()).isTrue();
  }

  @Test
  void stoppingEndsThePlanWithoutARest() {
    begin(BETWEEN);

    shifts.stop();
    answer(2, true, false);

    assertThat(shifts.isAnythingMoving()).isFalse();
    assertThat(shifts.isCoolingDown()).isFalse();
  }

  @Test
  void aNewMasterKnowsWhereTheLastOnesPlanGoes() {
    begin(BETWEEN);

    RunningReplicaMoves next = new RunningReplicaMoves(plans, () -> nanos);

    assertThat(next.goesTo(OneServer.A::equals)).isTrue();
    assertThat(next.goesTo(OneServer.B::equals)).isFalse();
  }

  @Test
  @Tag("D6")
  void aRoleIsHandedOverBesideAMove() {
    ReplicaMove lead =
        OneServer.shift(DB, 2, OneServer.HERE, OneServer.THERE, ReplicaMove.Goal.LEAD);
    begin(BETWEEN);

    shifts.begin(List.of(lead), 0);
    assertThat(shifts.all()).containsExactly(BETWEEN, lead);

    answer(2, true, false, BETWEEN);
    assertThat(shifts.inProgress()).containsExactly(BETWEEN);
  }

  private void begin(ReplicaMove... planned) {
    shifts.begin(List.of(planned), 0);
    answer(1, true, false, planned);
  }

  private void answer(
      int secondsLater, boolean isReady, boolean isCopying, ReplicaMove... awaited) {
    nanos += Duration.ofSeconds(secondsLater).toNanos();
    ServerReport report =
        new ServerReport(OneServer.A, List.of(), List.of(), null, List.of(), false, null);
    shifts.follow(
        Map.of(
            OneServer.A, new PlannerOrders.Answer(report, List.of(awaited), isReady, isCopying)));
  }

  private long add(Plan plan, String by) {
    records.add(
        new PlanRecord(records.size(), plan, PlanState.RUNNING, 0, by, Instant.EPOCH, null, "", 0));
    return records.size() - 1;
  }

  private void setState(PlanState state) {
    records.replaceAll(record -> record.as(state, Instant.EPOCH, ""));
  }
}
