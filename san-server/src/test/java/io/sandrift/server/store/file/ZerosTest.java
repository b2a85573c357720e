package io.sandrift.server.store.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ZerosTest {

  private final byte[] bytes = new byte[600_000];

  @ParameterizedTest
  @ValueSource(ints = {1, 262_144, 262_145, 599_998})
  void oneByteAnywhereIsFound(int at) {
    bytes[at] = 1;

    assertThat(Zeros.isAll(ByteBuffer.wrap(bytes, 1, 599_998))).isFalse();
  }

  @Test
  void bytesOutsideTheRangeAreIgnored() {
    bytes[0] = 1;
    bytes[599_999] = 1;

    assertThat(Zeros.isAll(ByteBuffer.wrap(bytes, 1, 599_998))).isTrue();
  }
}
