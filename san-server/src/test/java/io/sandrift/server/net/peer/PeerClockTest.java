package io.sandrift.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.DeadlineClock;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class PeerClockTest {

  private static final long MILLI = 1_000_000L;
  private static final long SECOND = 1000 * MILLI;
  private static final long HOUR = 3600 * SECOND;

  private long now;
  private final PeerClock clock =
      new PeerClock(new ServerId("b"), new PeerClocks(new DeadlineClock(() -> now)));

  @Test
  void aDeadlineIsNeverLaterAtThePeerWhateverItsClockShows() {
    Random random = new Random(1);
    for (int i = 0; i < 10_000; i++) {
      long here = random.nextLong();
      long lead = random.nextLong();
      long delay = random.nextLong(SECOND);
      now = here + delay;
      clock.read(i + 1, here + lead, here);
      long deadline = here + 6 * SECOND;

      long there =
          PeerClock.deadlineNanos(
              clock.translate(deadline), here + lead + random.nextLong(1000 * HOUR));

      assertThat(deadline + lead - there).isBetween(delay, delay + 70 * MILLI);
    }
  }

  @Test
  void anOldReadingGivesADeadlineThatHasPassed() {
    now = HOUR;
    clock.read(1, HOUR, HOUR);
    now = 2 * HOUR;
    assertThat(PeerClock.deadlineNanos(clock.translate(now + SECOND), now)).isLessThan(now);
  }

  @Test
  void aPeerThatSendsNoReadingsGetsNoDeadlines() {
    assertThat(clock.translate(SECOND)).isEqualTo(PeerClock.NONE);
  }
}
