package io.sandrift.server.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.sandrift.server.disks.DiskBalance.CandidateDisk;
import io.sandrift.server.disks.DiskBalance.TransferOption;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.SpaceAdmission;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class DiskBalanceTest {
  private static CandidateDisk ssd(long bytes, long capacity) {
    return new CandidateDisk("ssd", new Fullness(capacity, bytes));
  }

  private static CandidateDisk hdd(long bytes, long capacity) {
    return new CandidateDisk("hdd", new Fullness(capacity, bytes));
  }

  private static CandidateDisk mostlyTrash() {
    return new CandidateDisk("ssd", new Fullness(1000, 880, 800));
  }

  private static TransferOption first(int from, Map<Integer, CandidateDisk> disks) {
    return DiskBalance.transferOptions(from, disks, false).get(0);
  }

  private static Map<Integer, Integer> drain(long bytes, Map<Integer, CandidateDisk> disks) {
    return DiskBalance.toDrain(Map.of(0, bytes), disks, "ssd", new Random(1));
  }

  @Test
  void aDrainLeavesTheWantedClassOnlyWhenThatIsFull() {
    Map<Integer, CandidateDisk> disks = Map.of(1, ssd(0, 100), 2, hdd(0, 100_000));

    assertThat(drain(97, disks)).containsEntry(0, 1);
    assertThat(drain(500, disks)).containsEntry(0, 2);
  }

  @Test
  void aDrainTakesTheSpaceOfTheTrashOnlyIfItMust() {
    Map<Integer, CandidateDisk> disks = Map.of(1, mostlyTrash(), 2, ssd(800, 1000));

    assertThat(drain(100, disks)).containsEntry(0, 2);
    assertThat(drain(500, disks)).containsEntry(0, 1);
  }

  @Test
  void aFillingDiskShedsUntilBothAreEquallyFull() {
    TransferOption shedding = first(1, Map.of(1, ssd(900, 1000), 2, ssd(1500, 3000)));

    assertThat(shedding.to()).isEqualTo(2);
    assertThat(shedding.bytes()).isBetween(299L, 300L);
  }

  @Test
  void aDiskThatIsNotFillingKeepsItsCopies() {
    assertThat(DiskBalance.transferOptions(1, Map.of(1, ssd(850, 1000), 2, ssd(0, 1000)), true))
        .isEmpty();
  }

  @Test
  void copiesStayInTheirClassWhileWritesFit() {
    assertThat(DiskBalance.transferOptions(1, Map.of(1, ssd(960, 1000), 2, hdd(0, 1000)), false))
        .isEmpty();
  }

  @Test
  void aFullDiskTriesItsClassFirstAndThenUnpinnedVolumesAndGivesAwayLittle() {
    Map<Integer, CandidateDisk> disks =
        Map.of(1, ssd(1000, 1000), 2, hdd(0, 9000), 3, ssd(880, 1000));

    assertThat(DiskBalance.transferOptions(1, disks, true))
        .extracting(TransferOption::to, TransferOption::terms)
        .containsExactly(
            tuple(3, SpaceAdmission.RELIEF),
            tuple(3, SpaceAdmission.NEED),
            tuple(2, SpaceAdmission.RELIEF),
            tuple(2, SpaceAdmission.NEED));
    assertThat(DiskBalance.transferOptions(1, disks, true).get(3).bytes()).isEqualTo(100);
  }

  @Test
  void sheddingStopsBeforeTheTrashIsPurged() {
    assertThat(first(1, Map.of(1, ssd(950, 1000), 2, mostlyTrash())).mostBytes()).isEqualTo(20);
  }

  @Test
  void aPartitionThatWouldOvershootStays() {
    assertThat(DiskBalance.toShed(Map.of(0, 400L, 1, 0L, 2, 200L), 300)).containsExactly(2);
  }

  @Test
  void aNearlyFullDiskShedsALargePartitionIfTheOtherStaysEmptierThanItWas() {
    long most = first(1, Map.of(1, ssd(1000, 1000), 2, ssd(500, 1000))).mostBytes();

    assertThat(DiskBalance.smallest(Map.of(0, 600L, 1, 0L, 2, 400L), most)).containsExactly(2);
    assertThat(DiskBalance.smallest(Map.of(0, 500L, 1, 500L), most)).isEmpty();
  }

  @Test
  void aDiskShedsAlthoughAnotherIsFullerAndPrefersRoomToEmptiness() {
    Map<Integer, CandidateDisk> disks =
        Map.of(1, ssd(1000, 1000), 2, ssd(950, 1000), 3, ssd(0, 100), 4, ssd(2000, 4000));

    assertThat(first(2, disks).to()).isEqualTo(4);
  }

  @Test
  void aDrainLeavesWhatFitsNowhere() {
    assertThat(
            DiskBalance.toDrain(
                Map.of(0, 600L, 1, 300L),
                Map.of(1, ssd(900, 1000), 2, ssd(500, 1000)),
                "ssd",
                new Random(1)))
        .isEqualTo(Map.of(1, 2));
  }
}
