package io.sandrift.server.mirroring.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D8")
class KeepRulesTest {

  private static final Duration ROUND = Duration.ofSeconds(30);
  private static final Duration DAY = Duration.ofDays(1);

  private final ModelStandby standby = new ModelStandby(ROUND);

  @Test
  void theFirstPointOfEachHourIsKeptForADay() {
    for (int round = 0; round < 90; round++) {
      standby.receive(Duration.ofMinutes(20), "db");
    }

    assertThat(standby.mirror.kept()).hasSize(25);
    assertThat(standby.mirror.kept().get(0).taken()).isEqualTo(standby.now.minus(DAY));
  }

  @Test
  void aDailyMirrorKeepsOnePointBeforeTheNewest() {
    ModelStandby daily = new ModelStandby(DAY);

    List<String> all = IntStream.range(0, 10).mapToObj(day -> daily.receive(DAY, "db")).toList();

    assertThat(daily.kept()).isEqualTo(all.subList(8, 10));
  }

  @Test
  void aLongerKeepTimeAddsTheFirstPointOfEachDay() {
    standby.keepFor(Duration.ofDays(7));

    standby.receiveHourly(30 * 24, "db");

    assertThat(standby.mirror.kept()).hasSizeBetween(30, 32);
    assertThat(standby.mirror.kept().get(0).taken())
        .isBefore(standby.now.minus(Duration.ofDays(6)));
  }

  @Test
  void neitherAnOutageNorAJumpOfTheClockPushesPointsOut() {
    standby.receiveHourly(20, "db");
    List<String> before = standby.kept();

    standby.receive(Duration.ofDays(400), "db");

    assertThat(standby.kept()).containsAll(before);
  }

  @Test
  void theLastPointBeforeAnOutageIsKept() {
    standby.receive(ROUND, "db");
    String last = standby.receive(ROUND, "db");

    standby.receive(Duration.ofHours(2), "db");

    assertThat(standby.kept()).contains(last);
  }

  @Test
  void noPointExpiresUnlessANewerOneArrives() {
    standby.receiveHourly(3, "db");
    List<String> before = standby.kept();

    for (int hour = 0; hour < 100; hour++) {
      standby.idle(Duration.ofHours(1));
    }

    assertThat(standby.kept()).isEqualTo(before);
  }

  @Test
  void theLastPointBeforeTheSourceWentBackNeverExpires() {
    standby.receive(ROUND, "db");
    String newest = standby.receive(ROUND, "db");

    standby.receive(ROUND, true, "db");
    standby.receiveHourly(100, "db");

    assertThat(standby.kept()).contains(newest);
  }

  @Test
  void aSourceThatReplacesItsVolumesInEveryRoundFillsNoHour() {
    for (int round = 0; round < 100; round++) {
      standby.receive(ROUND, "v" + round);
    }

    assertThat(standby.kept()).hasSizeLessThan(8);
  }

  @Test
  void aPointKeepsItsNamesWhenALaterPointIsDeleted() {
    String first = standby.receive(ROUND, "db");
    String second = standby.receive(Duration.ofHours(1), "db");
    standby.rename("db", "garbage");
    standby.receive(ROUND, "db");

    List<KeptPoint> rest =
        KeepRules.without(standby.mirror.kept(), point -> point.name().equals(second));

    assertThat(KeepRules.appearance(rest, first, standby.key("db")))
        .map(its -> its.name().value())
        .contains("db");
  }

  @Test
  void aPromotedSitesPointsAgeOnlyWhileTheOtherSiteFollows() {
    standby.receiveHourly(3, "db");
    Mirror promoted =
        standby
            .mirror
            .in(MirrorRules.opened(MirrorRules.force(standby.mirror.site(), 1)), standby.now)
            .change(draft -> draft.points = List.of());
    List<Integer> counts = new ArrayList<>();

    for (int hour = 0; hour <= 24; hour++) {
      Instant syncedAt = standby.now.plus(Duration.ofDays(9).plusHours(hour));
      promoted =
          KeepRules.afterPromotion(
              promoted.change(draft -> draft.syncedAt = syncedAt), standby.contents());
      counts.add(promoted.kept().size());
    }

    assertThat(counts.subList(0, 23)).containsOnly(3);
    assertThat(counts).last().isEqualTo(0);
  }

  @Test
  void aKeepTimeBeyondTheLimitsIsRefused() {
    standby.keepFor(Duration.ofDays(60));

    assertThatThrownBy(() -> standby.keepFor(Duration.ofDays(61))).hasMessageContaining("60 days");
    assertThatThrownBy(() -> standby.keepFor(Duration.ofMinutes(59))).hasMessageContaining("1 h");
  }
}
