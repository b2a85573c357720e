package io.sandrift.server.store.checksum;

import static io.sandrift.server.store.checksum.ChecksumCache.LINES;
import static io.sandrift.server.store.checksum.ChecksumCache.LINE_BLOCKS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ChecksumCacheTest {
  private static final Object FILE = new Object();

  private final ChecksumCache cache = new ChecksumCache();

  @Test
  void aChangeReachesAllLinesThatItTouches() throws IOException {
    sum(0, 1);
    sum(LINE_BLOCKS, 1);

    cache.changed(FILE, LINE_BLOCKS - 1, new long[] {2, 3}, true);

    assertThat(new long[] {sum(0, 9), sum(LINE_BLOCKS - 1, 9), sum(LINE_BLOCKS, 9)})
        .containsExactly(1, 2, 3);
  }

  @Test
  void aLineThatChangedWhileItWasReadIsReadAgain() throws IOException {
    cache.get(
        FILE,
        0,
        1,
        first -> {
          cache.changed(FILE, 0, new long[] {2}, true);
          return line(1);
        });

    assertThat(sum(0, 2)).isEqualTo(2);
  }

  @Test
  void afterAFailedWriteTheFileIsAsked() throws IOException {
    sum(0, 1);

    cache.changed(FILE, 0, new long[] {2}, false);

    assertThat(sum(0, 3)).isEqualTo(3);
  }

  @Test
  void linesThatShareAPlaceAreNotMixedUp() throws IOException {
    sum(0, 1);

    cache.changed(FILE, LINES * LINE_BLOCKS, new long[] {2}, true);

    assertThat(sum(0, 9)).isEqualTo(1);
    assertThat(sum(LINES * LINE_BLOCKS, 2)).isEqualTo(2);
  }

  private long sum(int block, long inFile) throws IOException {
    return cache.get(FILE, block, 1, first -> line(inFile))[0];
  }

  private static long[] line(long sum) {
    long[] sums = new long[LINE_BLOCKS];
    Arrays.fill(sums, sum);
    return sums;
  }
}
