package io.sandrift.server.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.store.StoreUsage;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class DiskBalanceTest {
  @Test
  void aDrainLeavesThePreferredDisksOnlyWhenTheyAreFull() {
    Map<Integer, StoreUsage> disks = Map.of(1, used(0, 100), 2, used(0, 100_000));

    assertThat(
            DiskBalance.toDrain(Map.of(0, 50L), disks, disk -> disk == 1, new SplittableRandom(1)))
        .containsEntry(0, 1);
    assertThat(
            DiskBalance.toDrain(Map.of(0, 500L), disks, disk -> disk == 1, new SplittableRandom(1)))
        .containsEntry(0, 2);
  }

  private static StoreUsage used(long bytes, long capacity) {
    return new StoreUsage(capacity, bytes, 0);
  }

  @Test
  void aFillingDiskShedsUntilBothAreEquallyFull() {
    assertThat(
            DiskBalance.shedding(1, Map.of(1, used(900, 1000), 2, used(1500, 3000))).orElseThrow())
        .satisfies(its -> assertThat(its.to()).isEqualTo(2))
        .satisfies(its -> assertThat(its.bytes()).isBetween(299L, 300L));
  }

  @Test
  void aHalfFullDiskKeepsItsCopies() {
    assertThat(DiskBalance.shedding(1, Map.of(1, used(500, 1000), 2, used(0, 1000)))).isEmpty();
  }

  @Test
  void aPartitionThatWouldOvershootStays() {
    assertThat(DiskBalance.toShed(Map.of(0, 400L, 1, 0L, 2, 200L), 300)).containsExactly(2);
  }

  @Test
  void aNearlyFullDiskShedsALargePartitionIfTheOtherStaysEmptierThanItWas() {
    long most =
        DiskBalance.shedding(1, Map.of(1, used(1000, 1000), 2, used(500, 1000)))
            .orElseThrow()
            .mostBytes();

    assertThat(DiskBalance.smallest(Map.of(0, 600L, 1, 0L, 2, 400L), most)).containsExactly(2);
    assertThat(DiskBalance.smallest(Map.of(0, 500L, 1, 500L), most)).isEmpty();
  }

  @Test
  void aDiskShedsAlthoughAnotherIsFullerAndPrefersRoomToEmptiness() {
    Map<Integer, StoreUsage> disks =
        Map.of(1, used(1000, 1000), 2, used(950, 1000), 3, used(0, 100), 4, used(2000, 4000));

    assertThat(DiskBalance.shedding(2, disks).orElseThrow().to()).isEqualTo(4);
  }

  @Test
  void aDrainLeavesWhatFitsNowhere() {
    assertThat(
            DiskBalance.toDrain(
                Map.of(0, 600L, 1, 300L),
                Map.of(1, used(900, 1000), 2, used(500, 1000)),
                new Random(1)))
        .isEqualTo(Map.of(1, 2));
  }
}
