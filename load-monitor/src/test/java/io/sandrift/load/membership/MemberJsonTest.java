package io.sandrift.load.membership;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MemberJsonTest {
  private static final String RELEASED =
      """
      {"id":"a","dataId":"0b6f7c1e-3f0a-4c55-9a57-6d2f1f5f8a10","portals":["192.0.2.1:3260"],\
      "services":["gold","tin"],"abilities":["naa-6"],"zone":"rack-1","peer":"192.0.2.1:3261",\
      "admin":"192.0.2.1:8480","weight":1.5,"version":"0.2.0","started":"2026-12-01T10:00:00Z"}""";

  @Test
  void aReleasedRecordIsWrittenBackWithTheSameBytes() throws Exception {
    byte[] stored = RELEASED.getBytes(UTF_8);

    assertThat(MemberJson.encode(MemberJson.decode(stored))).asString(UTF_8).isEqualTo(RELEASED);
  }
}
