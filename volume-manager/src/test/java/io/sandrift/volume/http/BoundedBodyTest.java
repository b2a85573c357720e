package io.sandrift.volume.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpHeaders;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BoundedBodyTest {

  @Test
  void keepsOnlyTheBytesAndNotTheLargerBuffersAroundThem() {
    byte[] buffer = {1, 2, 3, 4};
    BoundedBody body = new BoundedBody(5);

    body.onNext(List.of(ByteBuffer.wrap(buffer, 1, 2)));
    Arrays.fill(buffer, (byte) 0);

    assertThat(body.answer(200, HttpHeaders.of(Map.of(), (name, value) -> true)).body())
        .containsExactly(2, 3);
  }
}
