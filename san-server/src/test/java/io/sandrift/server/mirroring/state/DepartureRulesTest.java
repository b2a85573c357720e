package io.sandrift.server.mirroring.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D8")
class DepartureRulesTest {

  private static final Duration ROUND = Duration.ofSeconds(30);

  private final ModelStandby standby = new ModelStandby(ROUND);

  @Test
  void oneOfTwoVolumesLeavesByItselfAfterTheKeepTime() {
    standby.receive(ROUND, "a", "b");
    standby.receive(ROUND, "a");

    standby.receiveHourly(23, "a");
    assertThat(standby.hasExpired("b")).isFalse();

    standby.receiveHourly(1, "a");
    assertThat(standby.hasExpired("b")).isTrue();
  }

  @Test
  void theLastVolumeIsHeld() {
    standby.receive(ROUND, "a");

    standby.receive(ROUND);

    assertHeld("a");
  }

  @Test
  void volumesThatAreDeletedOneByOneAreHeld() {
    standby.receive(ROUND, "a", "b", "c", "d");
    standby.receive(ROUND, "a", "b", "c");
    standby.receive(ROUND, "a", "b");
    assertHeld();

    standby.receive(ROUND, "a");

    assertHeld("b", "c", "d");
  }

  @Test
  void newVolumesHideNoLoss() {
    standby.receive(ROUND, "a", "b");
    standby.receive(ROUND, "a", "b", "x", "y", "z");

    standby.receive(ROUND, "x", "y", "z");

    assertHeld("a", "b");
  }

  @Test
  void aProtectedVolumeIsHeld() {
    standby.protectedNames.add("c");
    standby.receive(ROUND, "a", "b", "c");

    standby.receive(ROUND, "a", "b");

    assertHeld("c");
  }

  @Test
  void aVolumeIsHeldThoughItsProtectionWasLiftedFirst() {
    standby.receive(ROUND, "a", "b", "c");
    standby.protectedNames.add("c");
    standby.receive(ROUND, "a", "b", "c");
    standby.protectedNames.clear();
    standby.receive(ROUND, "a", "b", "c");

    standby.receive(ROUND, "a", "b");

    assertHeld("c");
  }

  @Test
  void heldVolumesAndTheirLastPointNeverExpire() {
    standby.receive(ROUND, "a", "b", "c");
    String last = standby.receive(ROUND, "a", "b", "c");

    standby.receiveHourly(200, "a");

    assertThat(standby.kept()).contains(last);
    assertThat(standby.hasExpired("b")).isFalse();
  }

  @Test
  void aVolumeThatReturnsIsNoLongerHeld() {
    standby.receive(ROUND, "a");
    standby.receive(ROUND);

    standby.receive(ROUND, "a");

    assertHeld();
  }

  @Test
  void aVolumeThatReturnsAfterDaysKeepsItsLastPointForTheKeepTime() {
    standby.receive(ROUND, "a", "b");
    String whole = standby.receive(ROUND, "a", "b");
    String lastOfB = standby.receive(ROUND, "b");
    standby.receive(ROUND);
    for (int hour = 0; hour < 72; hour++) {
      standby.idle(Duration.ofHours(1));
    }

    standby.receiveHourly(20, "a", "b");

    assertThat(standby.kept()).contains(whole, lastOfB);
  }

  private void assertHeld(String... volumes) {
    assertThat(standby.mirror.heldKeys())
        .containsExactlyInAnyOrderElementsOf(Stream.of(volumes).map(standby::key).toList());
  }
}
