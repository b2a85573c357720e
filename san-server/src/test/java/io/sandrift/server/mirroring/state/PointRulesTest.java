package io.sandrift.server.mirroring.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class PointRulesTest {

  private static final Instant NOON = Instant.parse("2027-01-02T12:00:00Z");
  private static final Mirror SOURCE =
      Mirror.create("0123abcd", "shop", "west", new MirrorSettings(30, ""), SiteRole.FIRST, NOON);
  private static final List<RecoveryPoint> ABC =
      Stream.of("a", "b", "c").map(PointRulesTest::point).toList();

  @Test
  void onlyPointsBeforeTheBaseAreDropped() {
    assertThat(PointRules.fromBase(ABC, List.of("a", "b"))).containsExactly(point("b"), point("c"));
  }

  @Test
  void aLateRequestDropsNoPoint() {
    assertThat(PointRules.fromBase(ABC, List.of("long-gone"))).isEqualTo(ABC);
  }

  @Test
  void thePointThatIsBeingCopiedIsOfferedBeforeANewerOne() {
    assertThat(PointRules.waiting(ABC, List.of("a"), "b")).contains(point("b"));
    assertThat(PointRules.waiting(ABC, List.of("a"), "")).contains(point("c"));
    assertThat(PointRules.waiting(ABC, List.of("c"), "b")).isEmpty();
  }

  @Test
  void withoutACommonPointNoneIsOfferedThatMayBeOlderThanTheStandbys() {
    assertThat(PointRules.waiting(ABC, List.of("d"), "")).isEmpty();
    assertThat(PointRules.waiting(ABC, List.of(), "")).contains(point("c"));
  }

  @Test
  void aNewPointLeavesTheBaseAndTheOneThatIsRead() {
    assertThat(PointRules.adding(ABC, point("d")))
        .containsExactly(point("a"), point("b"), point("d"));
  }

  @Test
  void aSourceIsAheadIfItHasHeardOfTheStandbysPointOrALaterOne() {
    List<String> atStandby = List.of(Names.newPoint("0123abcd", NOON));
    Function<Instant, Boolean> isAhead =
        syncedAt ->
            PointRules.isAhead(SOURCE.change(draft -> draft.syncedAt = syncedAt), atStandby);

    assertThat(isAhead.apply(NOON)).isTrue();
    assertThat(isAhead.apply(NOON.minusSeconds(1))).isFalse();
    assertThat(isAhead.apply(null)).isFalse();
  }

  @Test
  void aSourceThatHasDroppedTheStandbysPointItselfIsAhead() {
    Mirror source =
        SOURCE
            .change(draft -> draft.points = ABC)
            .change(draft -> draft.points = PointRules.adding(ABC, point("d")));

    assertThat(PointRules.isAhead(source, List.of("c"))).isTrue();
    assertThat(PointRules.isAhead(source, List.of("e"))).isFalse();
  }

  private static RecoveryPoint point(String name) {
    return new RecoveryPoint(name, NOON, List.of());
  }
}
