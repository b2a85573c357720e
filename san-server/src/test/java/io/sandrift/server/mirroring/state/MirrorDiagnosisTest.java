package io.sandrift.server.mirroring.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.mirroring.MirrorRole;
import io.sandrift.volume.mirroring.MirrorView;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class MirrorDiagnosisTest {

  private static final Instant NOON = Instant.parse("2027-01-02T12:00:00Z");
  private static final SiteRole STANDBY = SiteRole.following(SiteRole.FIRST);

  @Test
  void aCutLinkMakesAMirrorBehindAfterFiveMinutes() {
    Mirror mirror = mirror(STANDBY, SiteRole.FIRST);

    assertThat(MirrorDiagnosis.of(mirror, "cut", NOON.plusSeconds(300)))
        .isEqualTo(new MirrorDiagnosis(MirrorView.State.OK, "cut"));
    assertThat(MirrorDiagnosis.of(mirror, "cut", NOON.plusSeconds(301)))
        .isEqualTo(new MirrorDiagnosis(MirrorView.State.BEHIND, "cut"));
  }

  @Test
  void aLongIntervalIsNoReasonForAnAlert() {
    Mirror hourly =
        mirror(STANDBY, SiteRole.FIRST)
            .change(draft -> draft.settings = new MirrorSettings(3600, ""));

    assertThat(MirrorDiagnosis.of(hourly, "", NOON.plusSeconds(3700)).state())
        .isEqualTo(MirrorView.State.OK);
  }

  @Test
  void bothSitesOfASplitBrainNameTheOneWithTheLowerEpoch() {
    SiteRole forced = MirrorRules.opened(MirrorRules.force(STANDBY, 1));

    assertThat(MirrorDiagnosis.of(mirror(SiteRole.FIRST, forced), "", NOON).advice())
        .contains("at this site");
    assertThat(MirrorDiagnosis.of(mirror(forced, SiteRole.FIRST), "", NOON).advice())
        .contains("at site 'other'");
  }

  @Test
  void aRestoredCatalogWithAnOldEpochIsToldWhichCommandHelps() {
    SiteRole ahead = new SiteRole(MirrorRole.STANDBY, 3, false, "", false);

    assertThat(
            List.of(
                mirror(SiteRole.FIRST, ahead),
                mirror(ahead, SiteRole.FIRST),
                mirror(ahead, STANDBY)))
        .map(mirror -> MirrorDiagnosis.of(mirror, "", NOON))
        .allMatch(
            its ->
                its.state() == MirrorView.State.BEHIND
                    && its.advice().contains("promote shop --force"));
  }

  private static Mirror mirror(SiteRole own, SiteRole peer) {
    MirrorSettings settings = new MirrorSettings(30, "");
    MirrorReport report = Mirror.create("0123abcd", "shop", "this", settings, peer, NOON).report();
    return Mirror.create("0123abcd", "shop", "other", settings, own, NOON)
        .change(
            draft -> {
              draft.peer = report;
              draft.syncedAt = NOON;
            });
  }
}
