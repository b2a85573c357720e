package io.sandrift.server.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.disks.MovePolicy.Duty;
import io.sandrift.server.disks.MovePolicy.Health;
import io.sandrift.server.disks.MovePolicy.State;
import io.sandrift.server.disks.MovePolicy.Step;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S12")
class MovePolicyTest {
  private static final ServerId SELF = new ServerId("a");

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # use,     well,     slow,     out,      overdue,  overdue in maintenance
          ACTIVE,    SERVING,  SLOW,     AWAITED,  DEAD,     AWAITED
          DRAINING,  DRAINING, DRAINING, AWAITED,  DEAD,     AWAITED
          REMOVING,  DRAINING, DRAINING, AWAITED,  DEAD,     AWAITED
          ERASING,   GIVEN_UP, GIVEN_UP, GIVEN_UP, GIVEN_UP, GIVEN_UP
          ABANDONED, GIVEN_UP, GIVEN_UP, GIVEN_UP, GIVEN_UP, GIVEN_UP
          """)
  void useAndHealthGiveTheState(
      DiskList.Use use, State well, State slow, State out, State overdue, State inMaintenance) {
    assertThat(List.of(Health.WELL, Health.SLOW, Health.OUT, Health.OVERDUE))
        .map(health -> MovePolicy.state(use, health, false))
        .containsExactly(well, slow, out, overdue);
    assertThat(MovePolicy.state(use, Health.OVERDUE, true)).isEqualTo(inMaintenance);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # state,  planner, resting, in a pass, duty
          SERVING,  OFF,     false,   false,     SHED
          SERVING,  FULL,    false,   false,     SHED_IF_FULL
          SERVING,  OFF,     true,    false,     WAIT
          SLOW,     OFF,     false,   false,     PASS
          DRAINING, OFF,     false,   false,     PASS
          DRAINING, OFF,     true,    false,     WAIT
          DRAINING, OFF,     true,    true,      PASS
          AWAITED,  OFF,     false,   true,      WAIT
          DEAD,     OFF,     false,   false,     PASS
          GIVEN_UP, OFF,     false,   false,     PASS
          """)
  void eachStateHasItsDuty(
      State state, BalanceMode mode, boolean isResting, boolean isInPass, Duty duty) {
    assertThat(MovePolicy.duty(state, mode, isResting, isInPass)).isEqualTo(duty);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # state,  in sync, behind,  placed elsewhere
          SERVING,  KEEP,    KEEP,    RELEASE
          SLOW,     KEEP,    KEEP,    RELEASE
          DRAINING, MOVE,    MOVE,    RELEASE
          AWAITED,  KEEP,    KEEP,    KEEP
          DEAD,     KEEP,    RELEASE, RELEASE
          GIVEN_UP, KEEP,    RELEASE, RELEASE
          """)
  void eachCopyTakesTheStepOfItsState(State state, Step inSync, Step behind, Step elsewhere) {
    assertThat(List.of(entry(1, "ab", "ab"), entry(1, "ab", "b"), entry(1, "bc", "bc")))
        .map(entry -> MovePolicy.step(state, entry, SELF))
        .containsExactly(inSync, behind, elsewhere);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # set before, epoch, replicas, set, has rejoined
          ab, 1, ab, ab, false
          ab, 2, ab, b,  false
          ab, 3, ab, ba, true
          ab, 3, bc, b,  true
          a,  1, ab, a,  true
          bc, 1, ab, b,  true
          """)
  void aMovedReplicaIsAwaitedUntilItHasLeftAndReturned(
      String before, long epoch, String replicas, String set, boolean expected) {
    assertThat(MovePolicy.hasRejoined(entry(1, "abc", before), entry(epoch, replicas, set), SELF))
        .isEqualTo(expected);
  }

  private static PartitionState entry(long epoch, String replicas, String inSync) {
    return new PartitionState(epoch, servers(replicas), servers(inSync));
  }

  private static List<ServerId> servers(String letters) {
    return letters.chars().mapToObj(letter -> new ServerId(Character.toString(letter))).toList();
  }
}
