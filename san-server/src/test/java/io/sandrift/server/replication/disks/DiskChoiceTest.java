package io.sandrift.server.replication.disks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DiskChoiceTest {
  private final Random random = new Random(1);

  @Test
  void eachDiskGetsItsShareByFreeSpace() {
    Map<Integer, Integer> chosen =
        DiskChoice.choose(
            IntStream.range(0, 14).boxed().toList(), Map.of(1, 100L, 2, 200L, 3, 400L), random);

    assertThat(Stream.of(1, 2, 3).map(disk -> Collections.frequency(chosen.values(), disk)))
        .containsExactly(2, 4, 8);
  }

  @Test
  void singlePartitionsFollowTheSharesOnAverage() {
    long small =
        IntStream.range(0, 4000)
            .filter(
                i -> DiskChoice.choose(List.of(0), Map.of(1, 100L, 2, 300L), random).get(0) == 1)
            .count();

    assertThat(small).isBetween(900L, 1100L);
  }

  @Test
  void neighboursGoToDifferentDisks() {
    Map<Integer, Integer> chosen =
        DiskChoice.choose(IntStream.range(0, 8).boxed().toList(), Map.of(1, 9L, 2, 9L), random);

    assertThat(IntStream.range(0, 7)).allMatch(p -> !chosen.get(p).equals(chosen.get(p + 1)));
  }
}
