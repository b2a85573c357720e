package io.sandrift.server.mirroring.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.mirroring.MirrorRole;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D8")
class MirrorDiagnosisTest {

  private static final Instant NOON = Instant.parse("2027-01-02T12:00:00Z");
  private static final SiteRole STANDBY = SiteRole.following(SiteRole.FIRST);
  private static final SiteRole FORCED = MirrorRules.opened(MirrorRules.force(STANDBY, 1));
  private static final SiteRole AHEAD = new SiteRole(MirrorRole.STANDBY, 4, false, "", false);
  private static final String POINT = Names.newPoint("0123abcd", NOON);

  @Test
  void aCutLinkIsUnreachableAtOnceAndNamesTheFailoverWithItsCondition() {
    MirrorDiagnosis diagnosis = diagnose(mirror(STANDBY, SiteRole.FIRST), "cut", 1);

    assertThat(diagnosis.state()).isEqualTo(MirrorView.State.BEHIND);
    assertThat(causes(diagnosis)).containsExactly("unreachable");
    assertThat(diagnosis.advice())
        .contains("hosts have stopped", "at west, run 'sandrift mirror promote shop --force'");
  }

  @Test
  void theActiveSiteIsNeverAdvisedToFailOver() {
    assertThat(diagnose(mirror(SiteRole.FIRST, STANDBY), "cut", 1).advice())
        .doesNotContain("promote");
  }

  @Test
  void aCutLinkAlsoLagsAfterFiveMinutes() {
    Mirror mirror = mirror(STANDBY, SiteRole.FIRST);

    assertThat(causes(diagnose(mirror, "cut", 300))).doesNotContain("lagging");
    assertThat(causes(diagnose(mirror, "cut", 301))).contains("lagging");
  }

  @Test
  void aLongIntervalIsNoReasonForAnAlert() {
    Mirror hourly =
        mirror(STANDBY, SiteRole.FIRST)
            .change(draft -> draft.settings = new MirrorSettings(3600, ""));

    assertThat(diagnose(hourly, "", 3700).state()).isEqualTo(MirrorView.State.OK);
  }

  @Test
  void aRoundThatKeepsFailingStopsTheMirrorAMinuteAfterItWasDue() {
    Mirror failing =
        mirror(STANDBY, SiteRole.FIRST)
            .change(draft -> draft.health = Health.NEW.failed("no answer", false));

    assertThat(causes(diagnose(failing, "", 90))).isEmpty();
    assertThat(causes(diagnose(failing, "", 91))).containsExactly("stopped");
  }

  @Test
  void aStandbyWhoseSourceHasDeletedTheMirrorIsNotOk() {
    Mirror ended = mirror(STANDBY, SiteRole.FIRST).observing(null, NOON);

    assertThat(causes(diagnose(ended, "", 1))).containsExactly("ended");
  }

  @Test
  void aMirrorIsCopyingWhileTheSitesHaveOtherVolumes() {
    Mirror mirror = mirror(STANDBY, SiteRole.FIRST, new Readiness("theirs", List.of()));
    MirrorDiagnosis.Facts facts =
        new MirrorDiagnosis.Facts("west", "", new Readiness("ours", List.of()), NOON);

    assertThat(MirrorDiagnosis.of(mirror, facts).state()).isEqualTo(MirrorView.State.COPYING);
  }

  @Test
  void aProblemOfTheOtherSiteCountsEvenIfItsCauseIsOfALaterRelease() {
    Readiness theirs = new Readiness("", List.of(new MirrorView.Problem("future", "do this")));

    MirrorDiagnosis diagnosis = diagnose(mirror(SiteRole.FIRST, STANDBY, theirs), "", 1);

    assertThat(diagnosis.state()).isEqualTo(MirrorView.State.BEHIND);
    assertThat(diagnosis.advice()).isEqualTo("site 'east' reports: do this");
  }

  @Test
  void bothSitesOfASplitBrainNameTheOneWithTheLowerEpoch() {
    assertThat(diagnose(mirror(SiteRole.FIRST, FORCED), "", 0).advice())
        .contains("at west, run 'sandrift mirror demote");
    assertThat(diagnose(mirror(FORCED, SiteRole.FIRST), "", 0).advice())
        .contains("at east, run 'sandrift mirror demote");
  }

  @Test
  void aRestoredCatalogWithAnOldEpochIsToldWhichCommandHelps() {
    SiteRole demoted = MirrorRules.closed(MirrorRules.demote(SiteRole.FIRST), POINT);

    assertThat(
            List.of(
                mirror(SiteRole.FIRST, AHEAD),
                mirror(AHEAD, SiteRole.FIRST),
                mirror(AHEAD, STANDBY),
                mirror(AHEAD, demoted),
                mirror(demoted, AHEAD)))
        .map(mirror -> diagnose(mirror, "", 0))
        .allMatch(
            its ->
                causes(its).equals(List.of("outdated"))
                    && its.advice().contains("promote shop --force"));
  }

  @Test
  void twoStandbysWithEqualDataAdviseForcingTheSameSite() {
    SiteRole odd = SiteRole.following(STANDBY);
    Function<Mirror, String> advice =
        mirror -> diagnose(mirror.change(draft -> draft.points = List.of()), "", 0).advice();

    assertThat(advice.apply(mirror(odd, STANDBY))).contains("at west, run");
    assertThat(advice.apply(mirror(STANDBY, odd))).contains("at east, run");
  }

  private static List<String> causes(MirrorDiagnosis diagnosis) {
    return diagnosis.problems().stream().map(MirrorView.Problem::cause).toList();
  }

  private static MirrorDiagnosis diagnose(Mirror mirror, String linkFailure, int lagSeconds) {
    return MirrorDiagnosis.of(
        mirror,
        new MirrorDiagnosis.Facts(
            "west", linkFailure, Readiness.UNKNOWN, NOON.plusSeconds(lagSeconds)));
  }

  private static Mirror mirror(SiteRole own, SiteRole peer) {
    return mirror(own, peer, Readiness.UNKNOWN);
  }

  private static Mirror mirror(SiteRole own, SiteRole peer, Readiness ofPeer) {
    MirrorSettings settings = new MirrorSettings(30, "");
    MirrorReport report =
        Mirror.create("0123abcd", "shop", "west", settings, peer, NOON).report(ofPeer);
    return Mirror.create("0123abcd", "shop", "east", settings, own, NOON)
        .change(
            draft -> {
              draft.peer = report;
              draft.points = List.of(new RecoveryPoint(POINT, NOON, List.of()));
              draft.syncedAt = NOON;
            });
  }
}
