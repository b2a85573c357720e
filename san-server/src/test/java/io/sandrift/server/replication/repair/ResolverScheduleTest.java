package io.sandrift.server.replication.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.catalog.VolumeId;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class ResolverScheduleTest {
  private static final VolumeId VOLUME = VolumeId.random();

  private int mapVersion;
  private final ResolverSchedule schedule = new ResolverSchedule(id -> mapVersion, 0);

  @BeforeEach
  void waitFiveMinutesForAPrimary() {
    for (int second = 0; second < 300; second++) {
      runs(second);
    }
  }

  @Test
  void runsBecomeRareWhileNothingChanges() {
    assertThat(runs(500)).isFalse();
  }

  @Test
  void aTakeoverStartsARunAtOnce() {
    mapVersion++;

    assertThat(runs(300)).isTrue();
  }

  @Test
  void aRunThatCameBeforeTheNewPrimaryWasReadyIsRepeatedSoon() {
    mapVersion++;
    runs(300);

    assertThat(runs(301)).isFalse();
    assertThat(runs(302)).isTrue();
  }

  private boolean runs(int second) {
    long now = TimeUnit.SECONDS.toNanos(second);
    boolean isDue = schedule.beginIfDue(now);
    if (isDue) {
      schedule.tries(VOLUME);
      schedule.ended(now);
    }
    return isDue;
  }
}
