package io.sandrift.volume.cli.mirroring;

import static io.sandrift.volume.cli.mirroring.ScriptedSite.mirror;
import static io.sandrift.volume.mirroring.MirrorRole.ACTIVE;
import static io.sandrift.volume.mirroring.MirrorRole.DEMOTED;
import static io.sandrift.volume.mirroring.MirrorRole.STANDBY;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.volume.api.mirrors.PairTokenView;
import io.sandrift.volume.api.mirrors.PairView;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MirrorCommandsTest {

  private static final PairView EAST =
      new PairView("east", "west", List.of("https://192.0.2.1:8480"), 0, 0, 0, "");
  private static final String SHOP = "GET /v1/mirrors/shop";
  private static final String PROMOTE = "POST /v1/mirrors/shop/promote";

  private ScriptedSite site;

  @BeforeEach
  void start() throws IOException {
    site = new ScriptedSite();
  }

  @AfterEach
  void stop() {
    site.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\ufeffabc-def\r\n", "abc\n  -def", "abc-\u00a0def"})
  void aTokenIsAcceptedAsItWasPasted(String pasted) {
    site.answer("POST /v1/pairs", EAST);

    site.run("pair", "east", pasted, "--as", "west");

    assertThat(site.requests().get("POST /v1/pairs").path("token").asText()).isEqualTo("abc-def");
  }

  @Test
  void aTokenThatTheShellHasSplitIsJoined() {
    site.answer("POST /v1/pairs", EAST);

    site.run("pair", "east", "abc", "def", "--as", "west");

    assertThat(site.requests().get("POST /v1/pairs").path("token").asText()).isEqualTo("abcdef");
  }

  @Test
  void aTokenNamesThePairThatItMayReplace() {
    site.answer("POST /v1/pair-tokens", new PairTokenView("abc", ScriptedSite.SYNCED));

    assertThat(site.run("token", "--replace", "west").out()).isEqualToIgnoringNewLines("abc");
    assertThat(site.requests().get("POST /v1/pair-tokens")).hasToString("{\"replaces\":\"west\"}");
  }

  @Test
  void aLimitIsRemovedWithoutChangingTheOther() {
    site.answer("PUT /v1/pairs/east/limits", EAST);

    site.run("limit", "east", "--rate", "none");

    assertThat(site.requests().get("PUT /v1/pairs/east/limits"))
        .hasToString("{\"bytesPerSecond\":0}");
  }

  @Test
  void theStatusShowsRolesLagAdviceAndUnmirroredVolumes() {
    list(mirror("shop", STANDBY, ACTIVE).put("advice", "free some space"));

    assertThat(site.run("status").out())
        .containsPattern("shop +standby +active +ok +21 s +db log +never")
        .contains("https://192.0.2.1:8480", "shop: free some space", "3 volumes have no mirror");
  }

  @Test
  void addingAVolumeKeepsTheOthers() {
    site.answer(SHOP, mirror("shop", ACTIVE, STANDBY));
    site.answer("PUT /v1/mirrors/shop/properties", mirror("shop", ACTIVE, STANDBY));

    site.run("set", "shop", "--add", "uploads", "--remove", "log");

    assertThat(site.requests().get("PUT /v1/mirrors/shop/properties"))
        .hasToString("{\"volumes\":[\"db\",\"uploads\"]}");
  }

  @Test
  void aForcedPromotionShowsTheLagAndWarnsOfAnActivePeer() {
    site.answer(SHOP, mirror("shop", STANDBY, ACTIVE));
    site.answer(PROMOTE, mirror("shop", ACTIVE, ACTIVE));

    assertThat(site.run("promote", "shop", "--force", "--yes").err())
        .contains("as it was 21 s ago", "east still answers");
  }

  @Test
  void aScriptCannotForceAPromotionWithoutConsent() {
    site.answer(SHOP, mirror("shop", STANDBY, ACTIVE));

    assertThat(site.run("promote", "shop", "--force").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(site.requests()).doesNotContainKey(PROMOTE);
  }

  @Test
  void aPromotionIsRepeatedUntilTheFinalPointHasArrived() {
    site.refuse(PROMOTE, "mirror-catching-up");
    site.answer(PROMOTE, mirror("shop", ACTIVE, STANDBY));
    site.answer(SHOP, mirror("shop", STANDBY, DEMOTED), mirror("shop", ACTIVE, STANDBY));

    assertThat(site.run("promote", "shop").out()).contains("is active here");
  }

  @Test
  void oneMirrorsFailureDoesNotStopTheOthers() {
    list(mirror("a", ACTIVE, STANDBY), mirror("b", ACTIVE, STANDBY), mirror("c", STANDBY, ACTIVE));
    site.refuse("POST /v1/mirrors/a/demote", "volume-in-use");
    site.answer("POST /v1/mirrors/b/demote", mirror("b", DEMOTED, STANDBY));

    ScriptedSite.Result result = site.run("demote", "--all");

    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILURE);
    assertThat(result.out()).contains("'b' is demoted", "sandrift mirror promote --all");
    assertThat(result.err()).contains("a: volume-in-use", "1 of 2 mirrors failed");
  }

  @Test
  void aComparisonThatFindsDifferencesFails() {
    ObjectNode before = mirror("shop", STANDBY, ACTIVE);
    site.answer("POST /v1/mirrors/shop/verify", before);
    site.answer(
        SHOP,
        before,
        before.deepCopy().put("verified", "2027-01-04T09:01:00Z").put("differingBytes", 1 << 20));

    ScriptedSite.Result result = site.run("verify", "shop");

    assertThat(result.exitCode()).isEqualTo(ExitCode.FAILURE);
    assertThat(result.err()).contains("1MiB of mirror 'shop' differed");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "promote",
        "demote shop --all",
        "create shop --to west",
        "create shop db --label a=b --to west",
        "set shop",
        "limit east",
        "status .."
      })
  void anUnclearCommandLineSendsNothing(String line) {
    assertThat(site.run(line.split(" ")).exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(site.requests()).isEmpty();
  }

  private void list(ObjectNode... mirrors) {
    site.answer(
        "GET /v1/mirrors",
        Map.of("mirrors", List.of(mirrors), "pairs", List.of(EAST), "unmirroredVolumes", 3));
  }
}
