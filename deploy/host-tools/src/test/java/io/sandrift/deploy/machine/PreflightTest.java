package io.sandrift.deploy.machine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PreflightTest {
  @Test
  void aMachineThatMeetsTheRequirementsGetsNoWarning() {
    assertThat(Preflight.warnings(false, 7600L << 20, false, false)).isEmpty();
  }

  @Test
  void eachWarningHasItsRemedy() {
    assertThat(String.join(" ", Preflight.warnings(false, 2L << 30, true, true)))
        .contains("give it 8 GiB", "set-ntp", "ufw allow");
  }

  @Test
  void aWitnessNeedsLittleMemory() {
    assertThat(Preflight.warnings(true, 2L << 30, false, false)).isEmpty();
  }
}
