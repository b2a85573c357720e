package io.sandrift.volume.schedule;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.curator.framework.recipes.cache.ChildData;
import org.junit.jupiter.api.Test;

class VolumeSchedulesJsonTest {
  private static final String RELEASED =
      """
      {"format":1,"volume":"0b6f7c1e-3f0a-4c55-9a57-6d2f1f5f8a10","name":"db",\
      "lineage":"0b6f7c1e-3f0a-4c55-9a57-6d2f1f5f8a10","schedules":\
      [{"every":"1h","keep":24,"next":"2026-12-01T10:00:00Z","lastError":""}]}""";

  @Test
  void aReleasedRecordIsWrittenBackWithTheSameBytes() throws Exception {
    byte[] stored = RELEASED.getBytes(UTF_8);

    assertThat(
            VolumeSchedulesJson.encode(
                VolumeSchedulesJson.decode(new ChildData("/db", null, stored))))
        .asString(UTF_8)
        .isEqualTo(RELEASED);
  }
}
