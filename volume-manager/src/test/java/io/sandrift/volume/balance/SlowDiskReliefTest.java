package io.sandrift.volume.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.json.Json;
import io.sandrift.volume.balance.PlannerDecision.ActionKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What becomes of the copies on a slow disk. */
@Tag("D2")
class SlowDiskReliefTest {
  private final PlannerHarness cluster = new PlannerHarness();

  @Test
  void copiesAreReplacedTheMostWrittenFirstAndNoneIsSetAside() {
    addTwoCopies(10, 1, 9, 0, 4);

    cluster.run(40);

    assertThat(cluster.inFlight)
        .extracting(shift -> shift.copy().partition())
        .containsExactly(1, 3, 0, 2);
    assertThat(cluster.named().standing()).isEqualTo(Standing.AVOIDED);
    assertThat(cluster.named().inWords())
        .contains("4 of its copies are being replaced")
        .doesNotContain("aside");
  }

  @Test
  @Tag("D7")
  void nothingLeavesABusyDiskWhileItsServerIsDisturbed() {
    for (int partition = 0; partition < 20; partition++) {
      cluster.partition(partition, 9, 10, 0, 1);
    }
    cluster.slow.heat = 200;
    cluster.slow.speed = probe -> 100;
    cluster.disks.forEach(disk -> disk.otherBytes = 200 - 10L * disk.copies.size());

    cluster.slow.isDisturbed = true;
    cluster.run(60);
    assertThat(cluster.inFlight).isEmpty();

    cluster.slow.isDisturbed = false;
    cluster.run(60);
    assertThat(cluster.inFlight).isNotEmpty();
  }

  @Test
  void ifAllowedOnlyWrittenCopiesAreSetAside() {
    setAside();

    assertThat(cluster.aside()).containsExactly(0);
    assertThat(cluster.named().standingOf(PlannerHarness.VOLUME, 0)).isEqualTo(Standing.ASIDE);
    assertThat(cluster.named().standingOf(PlannerHarness.VOLUME, 1)).isEqualTo(Standing.AVOIDED);
  }

  @Test
  void aThirdCopyIsSetAsideWithoutLeave() {
    cluster.add("d");
    cluster.partition(0, 5, 10, 1, 2, 0);
    cluster.partition(1, 5, 10, 1, 0);

    cluster.run(40);

    assertThat(cluster.aside()).containsExactly(0);
    assertThat(cluster.state.allowsAsideWith(1)).as("after a second fault").isFalse();
  }

  @Test
  void nothingIsSetAsideThatHasNoPlace() {
    cluster.disks.get(2).otherBytes = 800;
    cluster.disks.get(1).otherBytes = 780;
    cluster.slow.otherBytes = 780;

    setAside();

    assertThat(cluster.named().inWords()).contains("its copies still get every write");
  }

  @Test
  void aCopyIsBackOnceItsMoveIsBrokenOff() {
    setAside();

    cluster.inFlight.clear();
    cluster.run(2);

    assertThat(cluster.aside()).isEmpty();
  }

  @Test
  void aCopyIsBackOnceAnotherServersDiskFails() {
    setAside();

    cluster.disks.get(2).works = false;
    cluster.run(2);

    assertThat(cluster.aside()).isEmpty();
  }

  @Test
  void aCopyIsBackWithoutAMasterOnceTheLeaveIsWithdrawn() {
    setAside();

    cluster.state = cluster.state.allowingAside(false);

    assertThat(cluster.aside()).isEmpty();
  }

  @Test
  void aPartThatAnEarlierVersionSetAsideIsOnlyAvoided() throws IOException {
    String stored =
        """
        {"format": 1, "mode": "full", "decisions": [], "slow": [{
          "part": {"server": "a", "disk": 1, "name": "d1"}, "standing": "aside", "reason": "",
          "since": "2026-01-01T00:00:00Z", "speed": 6.0, "holdSeconds": 60}]}""";

    cluster.state = Json.readStored(stored.getBytes(StandardCharsets.UTF_8), 1, BalanceState.class);

    assertThat(cluster.state.allowsAside()).isFalse();
    assertThat(cluster.named().standingOf(PlannerHarness.VOLUME, 0)).isEqualTo(Standing.AVOIDED);
  }

  @Test
  void oneLowProbeMovesNothing() {
    addTwoCopies(10, 5);
    cluster.slow.speed = probe -> probe == 1 ? 30 : 40;

    cluster.run(600);

    assertThat(cluster.levers()).containsExactly(ActionKind.AVOID);
  }

  @Test
  void aDiskThatIsSlowerByNatureReturnsOnlyIfItCanBearItsShare() {
    cluster.slow.speed = probe -> 20;
    cluster.run(20);
    cluster.slow.busy = 0;
    cluster.run(600);
    assertThat(cluster.state.slow()).hasSize(1);

    cluster.disks.forEach(disk -> disk.heat = 4);
    cluster.run(130);

    assertThat(cluster.state.slow()).isEmpty();
  }

  @Test
  void aFailingDiskStaysNamedThroughAnIdleNight() {
    cluster.run(20);
    cluster.slow.busy = 0;
    cluster.disks.forEach(disk -> disk.heat = 0);

    cluster.run(3600);

    assertThat(cluster.state.slow()).hasSize(1);
  }

  @Test
  void aGrowingDiskGivesToAFastDiskWithRoomBeforeASlowOne() {
    cluster.add("d");
    cluster.partition(0, 5, 10, 1, 2);
    cluster.disks.forEach(disk -> disk.otherBytes = 500);
    cluster.run(40);

    for (int round = 0; round < 20; round++) {
      cluster.disks.get(1).otherBytes += 2 - round % 2;
      cluster.run(2);
    }

    assertThat(cluster.inFlight)
        .extracting(ReplicaMove::to)
        .containsExactly(cluster.disks.get(3).part);
  }

  @Test
  void noCopyGoesToADiskThatIsOverloadedItself() {
    addTwoCopies(10, 5);
    cluster.run(14);
    cluster.disks.get(2).busy = 1;

    cluster.run(60);

    assertThat(cluster.levers()).containsExactly(ActionKind.AVOID);
  }

  @Test
  void aThinVolumeIsNotMovedToADiskThatItCouldFill() {
    cluster.disks.forEach(disk -> disk.otherBytes = 650);
    addTwoCopies(30, 5);
    for (int partition = 1; partition < 7; partition++) {
      cluster.partition(partition, 5, 30, 1, 2);
    }

    cluster.run(60);

    assertThat(cluster.levers()).contains(ActionKind.AVOID).doesNotContain(ActionKind.MOVE);
  }

  @Test
  void noCopyGoesToADiskThatIsGrowingFull() {
    addTwoCopies(10, 5);

    for (int round = 0; round < 30; round++) {
      cluster.disks.forEach(disk -> disk.otherBytes += 4);
      cluster.slow.busy = round < 15 ? 0.1 : 1;
      cluster.run(2);
    }

    assertThat(cluster.levers()).contains(ActionKind.AVOID).doesNotContain(ActionKind.MOVE);
  }

  @Test
  void aSlowDiskTakesCopiesWhenTheOthersFill() {
    cluster.partition(0, 0, 10, 1, 2);
    cluster.run(60);

    cluster.disks.get(1).otherBytes = 880;
    cluster.disks.get(2).otherBytes = 880;
    cluster.run(6);

    assertThat(cluster.state.slow()).hasSize(1);
    assertThat(cluster.inFlight).extracting(ReplicaMove::to).containsExactly(cluster.slow.part);
  }

  @Test
  void aDiskThatGaveAVolumesCopiesAwayGetsNoneBackForEvenness() {
    addTwoCopies(10, 5);
    cluster.run(40);
    cluster.inFlight.clear();
    cluster.slow.copies.clear();
    cluster.disks.get(1).copies.clear();
    cluster.partition(1, 0, 10, 1, 2);
    cluster.disks.get(1).otherBytes = 300;
    cluster.slow.speed = probe -> 100;
    cluster.slow.busy = 0.1;

    cluster.run(600);

    assertThat(cluster.state.slow()).isEmpty();
    assertThat(cluster.inFlight).isEqualTo(List.of());
  }

  private void setAside() {
    cluster.state = cluster.state.allowingAside(true);
    addTwoCopies(10, 5, 0);
    cluster.run(40);
  }

  /** Partitions on the second disk and the slow one. */
  private void addTwoCopies(long fullBytes, double... writes) {
    for (int partition = 0; partition < writes.length; partition++) {
      cluster.partition(partition, writes[partition], fullBytes, 1, 0);
    }
  }
}
