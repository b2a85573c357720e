package io.sandrift.server.mirroring.link;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PiecesTest {

  private final byte[] bytes = new byte[10_000];

  @ParameterizedTest
  @ValueSource(ints = {1, 4096, 4097, 9998})
  void oneByteAnywhereMakesARangeNonZero(int at) {
    bytes[at] = 1;

    assertThat(Pieces.isZero(bytes, 1, 9999)).isFalse();
  }

  @Test
  void bytesOutsideTheRangeAreIgnored() {
    bytes[0] = 1;
    bytes[9999] = 1;

    assertThat(Pieces.isZero(bytes, 1, 9999)).isTrue();
  }
}
