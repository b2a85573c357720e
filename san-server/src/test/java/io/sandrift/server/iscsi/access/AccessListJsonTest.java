package io.sandrift.server.iscsi.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AccessListJsonTest {
  private static final String RELEASED =
      """
      {"format":1,"open":false,\
      "rules":[{"allow":true,"initiator":"iqn.2026-11.example:a","network":"192.0.2.0/24"}],\
      "chapUsers":{"ann":"c2VhbGVk"},"chapInitiators":{"ann":["iqn.2026-11.example:a"]},\
      "mutual":{"name":"target","sealed":"b3RoZXI"}}""";

  @Test
  void aReleasedRecordIsWrittenBackWithTheSameBytes() throws Exception {
    byte[] stored = RELEASED.getBytes(UTF_8);

    assertThat(AccessListJson.encode(AccessListJson.decode(stored)))
        .asString(UTF_8)
        .isEqualTo(RELEASED);
  }
}
