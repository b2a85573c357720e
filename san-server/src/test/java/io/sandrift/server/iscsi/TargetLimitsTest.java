package io.sandrift.server.iscsi;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class TargetLimitsTest {
  @Test
  void connectionsLeaveFilesForTheStore() {
    assertThat(TargetLimits.DEFAULT.withinOpenFiles(1024).connections()).isEqualTo(768);
  }

  @Test
  void unfinishedLoginsNeverTakeTheLastConnections() {
    assertThat(
            TargetLimits.DEFAULT.unfinishedLoginsBeside(TargetLimits.DEFAULT.connections() - 100))
        .isEqualTo(75);
  }
}
