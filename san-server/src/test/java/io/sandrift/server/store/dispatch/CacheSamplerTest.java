package io.sandrift.server.store.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.BitSet;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class CacheSamplerTest {
  /** 30,000 reads a second. */
  private static final long BUSY_NANOS = 33_000;

  private static final int BLOCKS_OF_4_GIB = 1 << 20;

  private final CacheSampler sampler = new CacheSampler();
  private final Random random = new Random(0);
  private long now;

  @Test
  void aBusyDiskWhoseSamplesMissTakesOneIn256() {
    fillWindow(0);

    assertThat(samplesOf(2560, BUSY_NANOS / 2)).isEqualTo(10);
  }

  @Test
  void samplesThatHitBringMoreSamples() {
    fillWindow(8);

    assertThat(samplesOf(2560, BUSY_NANOS)).isEqualTo(80);
  }

  @Test
  void aColdCacheNeverGetsMoreThanOneReadInSixteen() {
    fillWindow(32);

    assertThat(sampler.isCold()).isTrue();
    assertThat(samplesOf(2560, BUSY_NANOS)).isEqualTo(160);
  }

  @Test
  void aQuietDiskTakesOneInSixteen() {
    fillWindow(0);

    assertThat(samplesOf(2560, Duration.ofMillis(1).toNanos())).isEqualTo(160);
  }

  @Test
  void theClocksOriginDoesNotMatter() {
    now = Long.MIN_VALUE / 2;
    fillWindow(0);

    assertThat(samplesOf(2560, Duration.ofMillis(1).toNanos())).isGreaterThan(140);
  }

  @Test
  void fourGibibytesThatFitReturnToTheCacheWithinFourMinutes() {
    fillWindow(0);
    BitSet cached = new BitSet();

    for (; sampler.isCold() && now < Duration.ofMinutes(4).toNanos(); now += BUSY_NANOS) {
      if (sampler.picksNext(now)) {
        int block = random.nextInt(BLOCKS_OF_4_GIB);
        sampler.tried(cached.get(block));
        cached.set(block);
      }
    }

    assertThat(sampler.isCold()).isFalse();
  }

  private void fillWindow(int hits) {
    IntStream.range(0, CacheSampler.WINDOW).forEach(read -> sampler.tried(read < hits));
  }

  private int samplesOf(int reads, long apartNanos) {
    int samples = 0;
    for (int read = 0; read < reads; read++) {
      now += apartNanos;
      samples += sampler.picksNext(now) ? 1 : 0;
    }
    return samples;
  }
}
