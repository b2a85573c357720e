package io.sandrift.volume.cli.mirroring;

import static io.sandrift.volume.cli.mirroring.ScriptedSite.mirror;
import static io.sandrift.volume.mirroring.MirrorRole.ACTIVE;
import static io.sandrift.volume.mirroring.MirrorRole.STANDBY;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The mirror commands against a server that sends further fields, and unknown values. */
class OtherReleasesTest {

  private static final String SHOP = "GET /v1/mirrors/shop";

  private ScriptedSite site;

  @BeforeEach
  void start() throws IOException {
    site = new ScriptedSite();
  }

  @AfterEach
  void stop() {
    site.close();
  }

  @Test
  void theStatusShowsUnknownRolesAndStatesAsTheyWereSent() {
    list(newer());

    assertThat(site.run("status").out()).containsPattern("shop +witness +relay +paused +21 s");
  }

  @ParameterizedTest
  @CsvSource({
    "status shop, GET /v1/mirrors/shop",
    "create shop db --to east, GET /v1/mirrors/shop",
    "create shop db --to east --no-wait, POST /v1/mirrors",
    "set shop --every 1m, PUT /v1/mirrors/shop/properties",
    "sync shop --no-wait, POST /v1/mirrors/shop/sync",
    "verify shop --no-wait, POST /v1/mirrors/shop/verify",
    "adopt shop --no-wait, POST /v1/mirrors/shop/adopt",
    "demote shop, POST /v1/mirrors/shop/demote",
    "promote shop, POST /v1/mirrors/shop/promote",
    "release shop, POST /v1/mirrors/shop/release",
    "prune shop, POST /v1/mirrors/shop/prune"
  })
  void aMirrorIsPrintedAsItWasReceived(String line, String route) throws IOException {
    ObjectNode last = newer().put("route", route);
    site.answer(route, last);
    for (String earlier : List.of(SHOP, "POST /v1/mirrors")) {
      if (!earlier.equals(route)) {
        site.answer(earlier, newer());
      }
    }

    assertThat(json(line)).hasToString(last.toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "status | GET /v1/mirrors | {\"mirrors\":[],\"later\":1}",
        "token | POST /v1/pair-tokens | {\"expires\":\"2027-01-04T09:00:00Z\",\"later\":1}",
        "pair east abc --as west | POST /v1/pairs | {\"name\":\"east\",\"later\":1}",
        "limit east --rate none | PUT /v1/pairs/east/limits | {\"name\":\"east\",\"later\":1}",
        "test shop | POST /v1/mirrors/shop/test | {\"point\":{\"taken\":\"2027-01-04T09:00:00Z\",\"later\":1}}"
      })
  void anotherAnswerIsPrintedAsItWasReceived(String line, String route, String answer)
      throws IOException {
    site.answer(route, Json.MAPPER.readTree(answer));

    assertThat(json(line)).hasToString(answer);
  }

  @Test
  void theReportOfAllMirrorsHasEachAsItWasReceived() throws IOException {
    list(mirror("shop", ACTIVE, STANDBY));
    site.answer("POST /v1/mirrors/shop/demote", newer());

    assertThat(json("demote --all")).hasToString("{\"mirrors\":[" + newer() + "],\"failures\":[]}");
  }

  @ParameterizedTest
  @CsvSource({"promote shop --force", "demote shop"})
  void twoActiveSitesInAnUnknownStateNeedConsent(String line) {
    site.answer(SHOP, mirror("shop", ACTIVE, ACTIVE).put("state", "contested").put("epoch", 2));

    assertThat(site.run(line.split(" ")).exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(site.requests()).containsOnlyKeys(SHOP);
  }

  private static ObjectNode newer() {
    return mirror("shop", ACTIVE, STANDBY)
        .put("role", "witness")
        .put("peerRole", "relay")
        .put("state", "paused")
        .put("later", 1);
  }

  private void list(ObjectNode mirror) {
    site.answer("GET /v1/mirrors", Map.of("mirrors", List.of(mirror)));
  }

  private JsonNode json(String line) throws IOException {
    return Json.MAPPER.readTree(site.run((line + " -o json").split(" ")).out());
  }
}
