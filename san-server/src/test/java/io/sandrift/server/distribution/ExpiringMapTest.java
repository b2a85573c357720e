package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class ExpiringMapTest {
  private Instant now = Instant.EPOCH;
  private final ExpiringMap<String> values = new ExpiringMap<>(() -> now);

  @Test
  void aValueExpiresBehindOneThatLastsLonger() {
    values.put("a", "host", "long", now.plusSeconds(9));
    values.put("b", "host", "short", now.plusSeconds(1));
    now = now.plusSeconds(2);
    assertThat(values.get("b")).isNull();
    assertThat(values.inGroup("host")).containsExactly("long");
  }

  @Test
  void aReplacedValueLeavesItsGroup() {
    values.put("a", "host", "old", now);
    values.put("a", "other", "new", now);
    assertThat(values.inGroup("host")).isEmpty();
  }

  @Test
  void aFullMapDropsItsOldestEntry() {
    for (int i = 0; i <= BoundedMaps.MAX_ENTRIES; i++) {
      values.put("key " + i, "value", now);
    }
    assertThat(values.contains("key 0")).isFalse();
    assertThat(values.contains("key 1")).isTrue();
  }
}
