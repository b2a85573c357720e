package io.sandrift.volume.redundancy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S11")
class ReplicaLimitsTest {

  @ParameterizedTest
  @CsvSource({"auto,1,1", "auto,2,2", "auto,9,2", "1,9,1", "3,9,3"})
  void theDefaultFollowsTheSettingAndTheServers(String setting, int servers, int replicas) {
    assertThat(new ReplicaLimits(servers).byDefault(setting)).isEqualTo(replicas);
  }

  @Test
  void moreReplicasThanServersAreRefused() {
    assertThat(new ReplicaLimits(2).obstacle(3).orElseThrow())
        .contains("need 3 servers, and the cluster has 2");
  }
}
