package io.sandrift.server.store.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S11")
class ChecksumSyncerTest {

  @ParameterizedTest
  @CsvSource({"1, 50", "80, 160", "30000, 500"})
  void aSlowDiskNeedsALongerPauseUpToALimit(long syncMillis, long pauseMillis) {
    assertThat(ChecksumSyncer.pauseAfter(Duration.ofMillis(syncMillis))).hasMillis(pauseMillis);
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "10, 190", "30000, 10000"})
  void requestedSyncsLeaveABusyDiskMostOfItsTime(long syncMillis, long restMillis) {
    assertThat(ChecksumSyncer.restAfter(Duration.ofMillis(syncMillis))).hasMillis(restMillis);
  }
}
