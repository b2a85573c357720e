package io.sandrift.server.monitoring.alert;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.redundancy.MaintenanceEffect;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AlertStateTest {
  private static final Finding MISSING = new Finding(AlertType.COPIES_MISSING, "of db");

  private AlertState board = AlertState.EMPTY;
  private AlertDebouncer debounce = new AlertDebouncer("");
  private long now = 1_000_000;

  @Test
  void aLossAndAReturnAreRecordedOnceHoweverOftenTheyAreSeen() {
    see(process(1));
    see();
    see();
    see(process(2));
    see(process(2));
    assertThat(actions()).containsExactly("server joined", "server lost", "server returned");
  }

  @Test
  void aCleanStopIsNotRecordedAsALoss() {
    see(process(1));
    board = board.withStopped(process(1), now);
    see(process(1));
    see();
    see(process(2));
    assertThat(actions()).containsExactly("server joined", "server stopped", "server returned");
  }

  @Test
  void aCrashIsSeenThoughTheServerWasNeverMissed() {
    see(process(1));
    see(process(2));
    assertThat(actions()).containsExactly("server joined", "server lost", "server returned");
  }

  @Test
  void briefTroublesRaiseNoAlert() {
    find(3, MISSING);
    find(1);
    find(3, MISSING);
    assertThat(actions()).isEmpty();
  }

  @Test
  void aFlappingTroubleIsRaisedAndClearedOnce() {
    find(4, MISSING);
    find(2);
    find(1, MISSING);
    find(2);
    find(4, MISSING);
    find(3);
    assertThat(actions()).containsExactly("alert raised", "alert cleared");
  }

  @Test
  void aServerThatTakesOverChangesNothingOfAnOpenAlert() {
    find(4, MISSING);
    AlertState before = board;
    debounce = new AlertDebouncer("");
    find(100, MISSING);
    assertThat(board).isEqualTo(before);
  }

  @Test
  void anOutageThatAllServersReportIsRecordedOnce() {
    board = board.withOutage("a", 1000, 9000).withOutage("b", 1200, 9500);
    assertThat(actions()).containsExactly("alert raised", "alert cleared");
  }

  @Test
  void eventsAreBounded() {
    IntStream.range(0, 200).forEach(number -> see(process(number)));
    assertThat(board.events()).hasSize(AlertState.EVENTS_KEPT + 2);
  }

  @Test
  void healthyVolumesAreSurveyedOnlyAfterAChange() {
    AtomicInteger surveys = new AtomicInteger();
    VolumeFindings findings =
        new VolumeFindings(
            () -> {
              surveys.incrementAndGet();
              return List.of();
            },
            () -> new MaintenanceEffect(Set.of()),
            server -> false,
            Duration.ZERO);
    for (int round = 0; round < 100; round++) {
      if (round == 50) {
        findings.changed();
      }
      assertThat(findings.next(0, List.of())).isEmpty();
    }
    assertThat(surveys).hasValue(2);
  }

  private void see(Member... members) {
    now += 1000;
    board = board.withMembers(List.of(members), now);
  }

  private void find(int rounds, Finding... findings) {
    for (int round = 0; round < rounds; round++) {
      now += 10_000;
      board = board.withAlerts("", debounce.next(board.alertsOf(""), List.of(findings), now), now);
    }
  }

  private Stream<String> actions() {
    return board.events().stream().map(event -> event.path("action").asText());
  }

  private static Member process(int number) {
    return new Member(
        new ServerId("a"),
        new UUID(0, 0),
        List.of("a:3260"),
        "a:3261",
        "a:8480",
        1,
        Set.of(),
        "1",
        Instant.ofEpochSecond(number));
  }

  @Test
  void theDepartureOfAServerThatIsLongGoneStaysOnRecord() {
    see(process(1));
    see();
    long later = now + Duration.ofDays(32).toMillis();
    String server = process(1).id().value();

    AlertState kept = board.forgetting(later);

    assertThat(kept.servers()).isEqualTo(board.servers()).containsKey(server);
    assertThat(kept.isLongGone(server, now)).isFalse();
    assertThat(kept.isLongGone(server, later)).isTrue();
  }

  @Test
  void theEarliestDepartureIsForgottenAtTheLimit() {
    Map<String, AlertState.Presence> gone = new HashMap<>();
    for (int i = 0; i <= AlertState.MAX_LONG_GONE; i++) {
      gone.put("s" + i, new AlertState.Presence(AlertState.State.LOST, 0, i));
    }

    AlertState kept =
        new AlertState(gone, List.of(), List.of()).forgetting(Duration.ofDays(32).toMillis());

    assertThat(kept.servers()).hasSize(AlertState.MAX_LONG_GONE).doesNotContainKey("s0");
  }

  @Test
  void aServerIsDownWhateverItsClockSaid() {
    see(process(1));
    board = board.withStopped(process(1), now + Duration.ofDays(30).toMillis());

    assertThat(board.serversDown(now, server -> 9_000)).isEmpty();
    assertThat(board.serversDown(now, server -> 10_000)).hasSize(1);
  }

  @Test
  void theAlertOfAServerThatIsDownNamesTheProcedureInsteadOfTheCommand() {
    see(process(1));
    board = board.withStopped(process(1), now);

    assertThat(board.serversDown(now, server -> 10_000))
        .singleElement()
        .extracting(Alert::summary)
        .asString()
        .endsWith("recovery.md#a-dead-machine")
        .doesNotContain("server remove");
  }

  @Test
  void aClockThatIsSetBackHoldsNoAlertUp() {
    find(1, MISSING);
    now -= 900_000;

    find(4, MISSING);

    assertThat(actions()).containsExactly("alert raised");
  }
}
