package io.sandrift.server.iscsi.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.iscsi.text.ChapSecret;
import io.sandrift.server.iscsi.login.Authentication;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("security")
class AccessDefaultsTest {

  @ParameterizedTest
  @CsvSource({
    "ann:1,       ann:1,       true",
    "ann:1,       none,        true",
    "ann:1,       ann:1 disk:2, true",
    "none,        ann:1,       false",
    "ann:1,       ann:2,       false",
    "ann:1,       bob:1,       false",
    "ann:1 disk:2, ann:1,       false",
    "ann:1 disk:2, ann:1 disk:3, false"
  })
  void aHostPassesTheSettingsThatAskForNothingNew(String from, String to, boolean passes) {
    AccessDefaults announced = AccessDefaults.parse(defaults(to, 1).text()).orElseThrow();

    assertThat(announced.acceptsHostsOf(defaults(from, 1))).isEqualTo(passes);
  }

  @Test
  void aFingerprintCannotBeComputedWithoutTheClustersSecret() {
    assertThat(defaults("ann:1", 1).user()).isNotEqualTo(defaults("ann:1", 2).user());
  }

  /** From "none", or from the user and perhaps the target, each as NAME:SECRET. */
  private static AccessDefaults defaults(String settings, int clusterSecret) {
    String[] parts = settings.split(" ", -1);
    return AccessDefaults.of(
        true,
        settings.equals("none")
            ? Authentication.NOT_REQUIRED
            : new Authentication.Chap(
                credentials(parts[0]), parts.length > 1 ? credentials(parts[1]) : null),
        new byte[] {(byte) clusterSecret});
  }

  private static ChapCredentials credentials(String text) {
    String[] parts = text.split(":", -1);
    return new ChapCredentials(parts[0], ChapSecret.of("a-long-secret-" + parts[1]));
  }
}
