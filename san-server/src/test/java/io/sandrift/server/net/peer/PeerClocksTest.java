package io.sandrift.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.DeadlineClock;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two servers whose machines have clocks of their own. Server "a" asks. */
@Tag("S12")
class PeerClocksTest {

  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final long SECOND = 1_000_000_000L;

  private long machineA = 7 * SECOND;
  private long machineB = -5000 * SECOND;
  private final DeadlineClock clockA = new DeadlineClock(() -> machineA);
  private DeadlineClock clockB = new DeadlineClock(() -> machineB);
  private final PeerClocks clocks = new PeerClocks(clockA);

  @Test
  void aServerThatWasPausedCatchesUpWithItsFirstAnswer() {
    exchange(0, 0);
    machineB += 20 * SECOND;
    exchange(0, 0);
    assertThat(clockA.getAsLong() - machineA).isBetween(19 * SECOND, 20 * SECOND);
  }

  @Test
  void aServerThatWasPausedCatchesUpWithTheFirstQuestion() {
    exchange(0, 0);
    machineA += 20 * SECOND;
    exchange(0, 0);
    assertThat(clockB.getAsLong() - machineB).isBetween(19 * SECOND, 20 * SECOND);
  }

  @Test
  void anAnswerThatWaitedThroughThePauseDoesNotHideIt() {
    exchange(0, 0);
    long asked = clocks.now();
    machineA += 20 * SECOND;
    clocks.read(B, clockB.id(), clockB.getAsLong(), asked);
    exchange(0, 0);
    assertThat(clockB.getAsLong() - machineB).isGreaterThan(19 * SECOND);
  }

  @Test
  void aRestartedPeerMovesNoClock() {
    for (long step : new long[] {100 * SECOND, -100 * SECOND}) {
      exchange(0, 0);
      machineB += step;
      clockB = new DeadlineClock(() -> machineB);
      exchange(0, 0);
      assertNeitherHasJumped();
    }
  }

  @Test
  void delaysAndDriftMoveNoClock() {
    Random random = new Random(1);
    for (int i = 0; i < 10_000; i++) {
      long idle = random.nextLong(10_000 * SECOND);
      machineA += idle;
      machineB += idle + idle / (random.nextBoolean() ? 2000 : -2000);
      long longest = random.nextBoolean() ? SECOND : 60 * SECOND;
      exchange(random.nextLong(longest), random.nextLong(longest));
      assertNeitherHasJumped();
    }
  }

  private void assertNeitherHasJumped() {
    assertThat(clockA.getAsLong()).isEqualTo(machineA);
    assertThat(clockB.getAsLong()).isEqualTo(machineB);
  }

  private void exchange(long there, long back) {
    long asked = clocks.now();
    ClockFrame question = clocks.request(1, B);
    pass(there);
    AnswerFrame answer = question.answer(clockB, A);
    pass(back);
    clocks.read(B, answer.data().readLong(), answer.data().readLong(), asked);
    answer.release();
  }

  private void pass(long nanos) {
    machineA += nanos;
    machineB += nanos;
  }
}
