package io.sandrift.volume.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class MapReadThrottleTest {

  private long now = -7;
  private final MapReadThrottle pace = new MapReadThrottle(() -> now, new SplittableRandom(1));

  @Test
  void aSmallClusterReadsManyMapsAtOnce() {
    pace.shareAmong(3);
    assertThat(delays(80)).containsOnly(0L);
  }

  @Test
  void aLargeClusterReadsThemInTurn() {
    pace.shareAmong(100);
    assertThat(delays(4)).containsExactly(0L, 0L, 200_000_000L, 600_000_000L);
  }

  @Test
  void theServersOfAllMapsCountTogether() {
    for (int i = 1; i < 100; i++) {
      pace.shareWith(Set.of(new ServerId("server-" + i), new ServerId("server-0")));
    }
    assertThat(delays(4)).containsExactly(0L, 0L, 200_000_000L, 600_000_000L);
  }

  @Test
  void fewOfVeryManyMapsAreReadDuringTheTakeoversAndAllInTime() {
    pace.shareAmong(100);
    assertThat(delays(10_000))
        .allMatch(delay -> delay <= MapReadThrottle.MAX_DELAY_NANOS)
        .filteredOn(delay -> delay < MapReadThrottle.TAKEOVERS_NANOS)
        .hasSizeLessThan(15);
  }

  @Test
  void afterAQuietTimeOnlyAFewMapsAreReadAtOnce() {
    pace.shareAmong(10);
    delays(10_000);
    now += MapReadThrottle.MAX_DELAY_NANOS;
    assertThat(delays(100)).filteredOn(delay -> delay == 0).hasSize(25);
  }

  private List<Long> delays(int watches) {
    return Stream.generate(pace::nextDelayNanos).limit(watches).toList();
  }
}
