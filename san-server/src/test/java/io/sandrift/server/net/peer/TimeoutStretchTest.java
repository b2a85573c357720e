package io.sandrift.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.StretchLevels;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D7")
class TimeoutStretchTest {
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");

  private int own = 1;
  private long now;
  private final TimeoutStretch stretch = new TimeoutStretch(() -> own, () -> now);

  @Test
  void oneServersLagExcusesNoOtherServer() {
    stretch.report(A, 4);

    assertThat(stretch.of(A)).isEqualTo(4);
    assertThat(stretch.of(B)).isEqualTo(1);
  }

  @Test
  void thisServersLagExcusesAllOthers() {
    own = 5;
    stretch.report(A, 2);

    assertThat(stretch.of(A)).isEqualTo(5);
    assertThat(stretch.of(B)).isEqualTo(5);
    assertThat(stretch.reportedBy(A)).isEqualTo(2);
    assertThat(stretch.reportedBy(B)).isEqualTo(1);
  }

  @Test
  void theReportOfAServerThatFallsSilentExpires() {
    stretch.report(A, 2);

    now += Duration.ofSeconds(5).toNanos();

    assertThat(stretch.ofAll()).isEqualTo(1);
  }

  @Test
  void aServerWhosePortIsClosedGetsNoExtraTime() {
    own = 5;
    stretch.report(A, 8);

    stretch.setDown(A, true);

    assertThat(stretch.of(A)).isEqualTo(1);
  }

  @Test
  void aServerIsReachableOnlyWhileItsPingsArrive() {
    stretch.report(A, 10);
    assertThat(stretch.isReachable(A)).isTrue();

    now += Duration.ofSeconds(11).toNanos();
    assertThat(stretch.isReachable(A)).isFalse();
  }

  @Test
  void aTimeoutThatBeganInAShortageKeepsItsFactor() {
    stretch.report(A, 10);
    now += Duration.ofSeconds(5).toNanos();
    long began = now;

    now += Duration.ofSeconds(1).toNanos();
    stretch.report(A, 1);
    now += Duration.ofSeconds(20).toNanos();

    assertThat(stretch.since(A, began)).isEqualTo(10);
    assertThat(stretch.since(B, began)).isEqualTo(1);
  }

  @Test
  void aTimeoutThatBeganInThisServersShortageKeepsItsFactor() {
    own = 10;
    stretch.report(A, 1);

    own = 1;
    now += Duration.ofSeconds(20).toNanos();

    assertThat(stretch.since(A, 0)).isEqualTo(10);
  }

  @Test
  void aTimeoutThatBeginsAfterAShortageIsNotStretched() {
    stretch.report(A, 10);
    stretch.report(A, 1);

    now += Duration.ofSeconds(1).toNanos();

    assertThat(stretch.since(A, now)).isEqualTo(1);
  }

  @Test
  void aShortageExcusesNothingHalfAMinuteLater() {
    stretch.report(A, 10);
    stretch.report(A, 1);

    now += Duration.ofSeconds(31).toNanos();

    assertThat(stretch.since(A, 0)).isEqualTo(1);
  }

  @Test
  void aPastShortageDoesNotExcuseAServerWhosePortIsClosed() {
    stretch.report(A, 10);
    stretch.report(A, 1);

    stretch.setDown(A, true);

    assertThat(stretch.since(A, 0)).isEqualTo(1);
  }

  @Test
  void aPeerCannotAskForMoreThanTheLimit() {
    stretch.report(A, Byte.MAX_VALUE);
    stretch.report(B, Byte.MIN_VALUE);

    assertThat(stretch.of(A)).isEqualTo(StretchLevels.MAX);
    assertThat(stretch.of(B)).isEqualTo(1);
  }
}
