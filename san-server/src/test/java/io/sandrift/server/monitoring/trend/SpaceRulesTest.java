package io.sandrift.server.monitoring.trend;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SpaceRulesTest {
  private static final Instant NOW = Instant.parse("2026-11-21T11:59:59Z");
  private static final long GIB = 1L << 30;
  private static final int DAY = 24 * 60;
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");

  @TempDir private Path directory;

  @Test
  void moreThanTheAllowedShareIsOvercommitted() {
    Map<ServerId, Space> servers = Map.of(A, new Space(75 * GIB, 0, 600 * GIB));
    assertThat(SpaceRules.overcommit(servers, 600 * GIB, 800)).isEmpty();
    assertThat(SpaceRules.overcommit(servers, 600 * GIB, 799).orElseThrow().summary())
        .contains("the cluster has 75GiB", "600GiB", "800 %");
  }

  @Test
  void aSmallServerIsNamedThoughTheClusterHasRoom() {
    Map<ServerId, Space> servers = Map.of(A, new Space(100, 0, 20), B, new Space(10, 0, 20));
    assertThat(SpaceRules.overcommit(servers, 40, 100).orElseThrow().summary())
        .startsWith("server b");
  }

  @Test
  void aStoreIsFillingBeforeItIsFull() {
    assertThat(
            Stream.of(85, 86, 98)
                .flatMap(used -> SpaceRules.filling(A, new Space(100, used, 0)).stream())
                .map(Finding::type))
        .containsExactly(AlertType.STORE_FILLING, AlertType.STORE_FULL);
  }

  @Test
  void steadyGrowthIsWarnedOfAWeekAhead() {
    assertThat(warning(7 * DAY, ago -> 5 * DAY + ago)).contains("full in about 5 days");
    assertThat(warning(7 * DAY, ago -> 8 * DAY + ago)).isEmpty();
  }

  @Test
  void growthOnceANightIsSeen() {
    assertThat(warning(7 * DAY, ago -> 4000 + (ago + DAY / 2) / DAY * 1000)).contains("4 days");
  }

  @Test
  void aSingleImportIsNoTrend() {
    assertThat(warning(7 * DAY, ago -> ago > 2 * DAY ? 9000 : 1000)).isEmpty();
  }

  @Test
  void aRunawayWriterIsSeenAfterAQuietWeek() {
    assertThat(warning(7 * DAY, ago -> 6000 + 100 * Math.min(ago, 20))).contains("about 60 min");
  }

  @Test
  void aDiskThatIsTakenAwayIsNoGrowth() {
    assertThat(warning(5, ago -> ago > 2 ? 9000 : 3000, ago -> 2000)).isEmpty();
  }

  @Test
  void anotherProgramThatFillsTheDiskIsSeen() {
    assertThat(warning(20, ago -> 3000 + 100 * ago, ago -> 2000)).contains("about 10 min");
  }

  @Test
  void anotherProgramThatFillsTheDiskNightlyIsSeen() {
    assertThat(warning(7 * DAY, ago -> 6000 + (ago + DAY / 2) / DAY * 1000, ago -> 2000))
        .containsPattern("[45] days");
  }

  @Test
  void theFirstCopiesOnANewServerAreNoTrend() {
    assertThat(warning(20, ago -> 10_000, ago -> 2000 - 100 * ago)).isEmpty();
  }

  @Test
  void aServerWithoutItsDisksIsNeitherFullNorOvercommitted() {
    Space none = new Space(0, 0, GIB);
    assertThat(SpaceRules.filling(A, none)).isEmpty();
    assertThat(SpaceRules.overcommit(Map.of(A, none), GIB, 100)).isEmpty();
  }

  @Test
  void aBurstThatHasStoppedShortOfTheEndIsNoTrend() {
    assertThat(warning(15, ago -> 1500 + 1000 * Math.max(0, ago - 4))).isEmpty();
  }

  @Test
  void whatIsFullGetsNoForecast() {
    assertThat(warning(15, ago -> 300 + 100 * ago)).isEmpty();
  }

  @Test
  void aFewMinutesSayNothingAboutTomorrow() {
    assertThat(warning(10, ago -> DAY + ago)).isEmpty();
  }

  /**
   * @param freeMib returns the free space at a number of minutes ago
   */
  private String warning(int minutes, LongUnaryOperator freeMib) {
    return warning(minutes, ago -> 20_000, ago -> 20_000 - freeMib.applyAsLong(ago));
  }

  private String warning(int minutes, LongUnaryOperator capacityMib, LongUnaryOperator usedMib) {
    TrendFile trend = new TrendFile(directory.resolve("trend"));
    for (long ago = minutes; ago >= 0; ago -= ago > 180 ? 60 : 1) {
      double capacity = (double) (capacityMib.applyAsLong(ago) << 20);
      double used = (double) (usedMib.applyAsLong(ago) << 20);
      trend.add(
          new TrendReading(
              NOW.getEpochSecond() - 60 * ago,
              60,
              quantity -> quantity == Quantity.CAPACITY ? capacity : used));
    }
    Space space = new Space(capacityMib.applyAsLong(0) << 20, usedMib.applyAsLong(0) << 20, 0);
    return SpaceRules.fullSoon(A, space, Forecast.of(trend, space.freeBytes(), NOW).orElseThrow())
        .map(Finding::summary)
        .orElse("");
  }
}
