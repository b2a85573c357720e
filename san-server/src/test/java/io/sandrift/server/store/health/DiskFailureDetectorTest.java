package io.sandrift.server.store.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DiskFailureDetectorTest {

  private final DiskFailureDetector run = new DiskFailureDetector();

  @Test
  void singleBadSpotIsNotAFailedDisk() {
    LongStream.of(7, 7, 7, 7).forEach(run::failed);
    assertThat(run.hasFailed()).isFalse();
  }

  @Test
  void aDiskHasFailedUntilSomethingSucceeds() {
    LongStream.of(0, 1, 2).forEach(run::failed);
    assertThat(run.hasFailed()).isTrue();
    run.succeeded();
    assertThat(run.hasFailed()).isFalse();
  }
}
