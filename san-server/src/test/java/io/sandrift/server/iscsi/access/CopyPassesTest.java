package io.sandrift.server.iscsi.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.iscsi.text.ChapSecret;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.server.iscsi.login.Authentication;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class CopyPassesTest {

  private final VolumeId volume = VolumeId.random();
  private Instant now = Instant.parse("2026-12-18T17:59:00Z");
  private final CopyPasses passes = passes("the secret of this cluster");

  @Test
  void everyServerOfTheClusterKnowsAPass() {
    CopyPass pass = passes.begin(volume, null);
    CopyPasses elsewhere = passes("the secret of this cluster");
    assertThat(elsewhere.isFor(volume, pass.initiator())).isTrue();
    assertThat(accepts(elsewhere, pass, pass.initiator())).isTrue();
    assertThat(new IscsiName(pass.initiator()).value()).isEqualTo(pass.initiator());
  }

  @Test
  void aPassIsForItsVolumeAlone() {
    CopyPass pass = passes.begin(volume, null);
    assertThat(passes.isFor(VolumeId.random(), pass.initiator())).isFalse();
  }

  @Test
  void nameThatWasNotIssuedIsNotAPass() {
    String given = passes.begin(volume, null).initiator();
    char last = given.charAt(given.length() - 1);
    String forged = given.substring(0, given.length() - 1) + (last == '0' ? '1' : '0');
    assertThat(passes.isFor(volume, forged)).isFalse();
    assertThat(passes.isFor(volume, "iqn.2026-11.io.sandrift:copy.")).isFalse();
    assertThat(passes("another cluster's secret").isFor(volume, given)).isFalse();
  }

  @Test
  void aSecretIsForItsNameAlone() {
    CopyPass one = passes.begin(volume, null);
    CopyPass other = passes.begin(volume, null);
    assertThat(accepts(passes, one, other.initiator())).isFalse();
  }

  @Test
  void aPassLastsAnHourAtLeastAndThenEndsByItself() {
    CopyPass pass = passes.begin(volume, null);
    now = now.plus(Duration.ofMinutes(60));
    assertThat(accepts(passes, pass, pass.initiator())).isTrue();
    now = pass.expires().minusSeconds(1);
    assertThat(accepts(passes, pass, pass.initiator())).isTrue();
    now = pass.expires();
    assertThat(accepts(passes, pass, pass.initiator())).isFalse();
  }

  @Test
  void aPassIsRenewedUnderItsName() {
    CopyPass first = passes.begin(volume, null);
    now = now.plus(Duration.ofMinutes(50));
    CopyPass next = passes.renew(volume, first.initiator(), null);
    assertThat(next.initiator()).isEqualTo(first.initiator());
    assertThat(next.expires()).isAfter(first.expires());
    now = first.expires();
    assertThat(accepts(passes, next, next.initiator())).isTrue();
  }

  @Test
  void foreignNameCannotBeRenewedAsAPass() {
    assertThatThrownBy(() -> passes.renew(volume, "iqn.2026-11.com.example:host1", null))
        .isInstanceOf(IllegalArgumentException.class);
    String another = passes.begin(VolumeId.random(), null).initiator();
    assertThatThrownBy(() -> passes.renew(volume, another, null))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aPassDoesNotShowItsSecret() {
    CopyPass pass = passes.begin(volume, null);
    assertThat(pass.toString().toLowerCase(Locale.ROOT)).doesNotContain(pass.secret());
  }

  @Test
  void onlyItsIssuerRenewsAPass() {
    String name = passes.begin(volume, "aaaaaaaa").initiator();

    assertThat(passes.renew(volume, name, "aaaaaaaa").initiator()).isEqualTo(name);
    assertThatThrownBy(() -> passes.renew(volume, name, "bbbbbbbb"))
        .hasMessageContaining("no pass of yours");
  }

  private boolean accepts(CopyPasses by, CopyPass pass, String initiator) {
    ChapCredentials shown = new ChapCredentials(pass.user(), ChapSecret.of(pass.secret()));
    return ((Authentication.Chap) by.authentication(volume, initiator))
        .initiators()
        .contains(shown);
  }

  private CopyPasses passes(String clusterSecret) {
    return new CopyPasses(clusterSecret.getBytes(UTF_8), () -> now);
  }
}
