package io.sandrift.acceptance.mirroring;

import static io.sandrift.acceptance.backup.BackupSite.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.acceptance.CuttableProxy;
import io.sandrift.acceptance.OpenApiCheck;
import io.sandrift.client.BlockDevice;
import io.sandrift.load.json.Json;
import io.sandrift.server.mirroring.link.Endpoint;
import io.sandrift.server.mirroring.link.Messages;
import io.sandrift.server.mirroring.link.Pair;
import io.sandrift.server.mirroring.state.Names;
import io.sandrift.volume.text.Hashes;
import io.sandrift.volume.text.TokenText;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pairing, what the link's secrets open, and a link or a standby that can't take more. */
@Tag("S11")
@Tag("long")
class MirrorLinkIT extends PairedSitesFixture {
  @Override
  String capacityOfWest() {
    return "256MiB";
  }

  @Test
  void aTokenWorksOnceAndAWrongOneChangesNothing() throws Exception {
    sites.mirrorNewVolume("paired");
    String token = sites.renewal();
    west.run(renewalWith(token));

    assertThat(west.run(4, renewalWith(token))).contains("has been used");
    assertThat(
            west.run(
                2, "mirror pair east " + token.substring(0, token.length() - 3) + " --as west"))
        .contains("mistyped");
    assertThat(east.run(2, "mirror pair west " + sites.token() + " --as east"))
        .contains("at the other site");

    east.write("paired", 0, 4096, 1);
    sites.assertSameAfterSync("paired", "paired");
  }

  @Test
  @Tag("D8")
  void aSiteThatCannotBeReachedBackIsNotPairedAndKeepsItsToken() throws Exception {
    String pairing = "mirror pair first " + sites.token() + " --as second";

    String refusal;
    try (CuttableProxy back = new CuttableProxy(URI.create("http://" + west.admin()).getPort())) {
      back.cut();
      refusal = west.run(1, pairing + " --address http://127.0.0.1:" + back.port());
    }

    assertThat(refusal).contains("the link from first to second doesn't work", "--address URL");
    assertThat(east.run("mirror status") + west.run("mirror status"))
        .doesNotContain("first", "second");
    assertThat(west.run(pairing)).contains("Paired").doesNotContain("Warning");
    west.run("mirror unpair first");
    east.run("mirror unpair second");
  }

  @Test
  @Tag("D8")
  void aTokensSiteThatCannotBeReachedIsNamedAndItsTokenStaysValid() throws Exception {
    String pairing = renewalWith(sites.renewal());

    sites.link.cut();
    String refusal;
    try {
      refusal = west.run(1, pairing);
    } finally {
      sites.link.repair();
    }

    assertThat(refusal)
        .contains("the link from west to east doesn't work", "mirror token --address URL");
    west.run(pairing);
  }

  @Test
  @Tag("D8")
  void aTokenOfRelease07IsRefused() throws Exception {
    ObjectNode token =
        Json.read(
            TokenText.decode(sites.renewal().substring("sdp1_".length()), 1), ObjectNode.class);
    token.remove("testsWayBack");
    token.withObjectProperty("endpoint").remove("namedAuthority");

    assertThat(west.run(4, renewalWith("sdp1_" + TokenText.encode(Json.bytes(token)))))
        .contains("site 'east' runs a release before 0.8");
  }

  @Test
  void anOrdinaryTokenCannotTakeAPairOver() throws Exception {
    assertThat(west.run(4, renewalWith(sites.token()))).contains("--replace west");
  }

  @Test
  void pairingUnderATakenNameNeedsReplaceAndLeavesTheTokenUnused() throws Exception {
    String token = sites.renewal();

    assertThat(west.run(4, "mirror pair east " + token + " --as west")).contains("add --replace");
    west.run(renewalWith(token));
  }

  @Test
  void mirrorsKeepTheNameOfAnUnpairedSiteTaken() throws Exception {
    sites.mirrorNewVolume("kept");
    west.run("mirror unpair east --force");

    String refusal = west.run(4, "mirror pair east " + sites.token() + " --as other");
    west.run(renewalWith(sites.renewal()));

    assertThat(refusal).contains("add --replace");
  }

  @Test
  void aSiteThatIsPairedAgainHasItsFormerLimits() throws Exception {
    west.run("mirror pair third " + sites.token() + " --as fourth");
    west.run("mirror limit third --quota 7GiB");
    east.run("mirror limit fourth --quota 9GiB");
    west.run("mirror unpair third");
    east.run("mirror unpair fourth --force");

    west.run("mirror pair third " + sites.token() + " --as fourth");

    assertThat(west.run("mirror status")).containsPattern("third .* 7GiB");
    assertThat(east.run("mirror status")).containsPattern("fourth .* 9GiB");
    west.run("mirror unpair third");
    east.run("mirror unpair fourth");
  }

  private static String renewalWith(String token) {
    return "mirror pair east " + token + " --as west --replace";
  }

  @Test
  void theMirrorsOfASiteThatWasShutOutNeedATokenThatWasMadeForThemAfterwards() throws Exception {
    sites.mirrorNewVolume("orphan");
    String earlier = sites.renewal();
    east.run("mirror unpair west --force");

    String ordinary = west.run(4, renewalWith(sites.token()));
    String revoked = west.run(4, renewalWith(earlier));
    west.run(renewalWith(sites.renewal()));

    assertThat(ordinary).contains("--replace west");
    assertThat(revoked).contains("has been used");
    east.write("orphan", 0, 4096, 1);
    sites.assertSameAfterSync("orphan", "orphan");
  }

  @Test
  void theSecretOfALinkOpensNoRouteOfTheApi() throws Exception {
    String secret = pairByHand("north");
    assertThat(PairedSites.send(east, "POST", "/v1/mirror-link/state", secret, "{}").statusCode())
        .isEqualTo(200);

    JsonNode paths =
        Json.MAPPER
            .readTree(PairedSites.send(east, "GET", "/v1/openapi.json", "", "").body())
            .path("paths");
    assertThat(paths.size()).isGreaterThan(50);
    for (var path : paths.properties()) {
      for (var operation : path.getValue().properties()) {
        if (operation.getValue().has("security")) {
          String method = operation.getKey().toUpperCase(Locale.ROOT);
          String url = path.getKey().replaceAll("\\{\\w+}", "db");
          // After some wrong tokens, an address is told to wait.
          assertThat(PairedSites.send(east, method, url, secret, "").statusCode())
              .as(method + " " + url)
              .isIn(401, 429);
        }
      }
    }
  }

  @Test
  void theAnswersAboutMirrorsAreAsTheOpenApiDocumentSays() throws Exception {
    sites.mirrorNewVolume("described");
    OpenApiCheck check =
        new OpenApiCheck(
            Json.MAPPER.readTree(PairedSites.send(west, "GET", "/v1/openapi.json", "", "").body()));

    for (String route :
        List.of("get ", "get /{mirror}", "post /{mirror}/verify", "post /{mirror}/test")) {
      String method = route.substring(0, route.indexOf(' '));
      String template = "/v1/mirrors" + route.substring(method.length() + 1);
      HttpResponse<String> answer =
          PairedSites.send(
              west,
              method.toUpperCase(Locale.ROOT),
              template.replace("{mirror}", "described"),
              "",
              "");

      assertThat(answer.statusCode()).as(route).isBetween(200, 201);
      assertThat(
              check.answer(
                  method,
                  template,
                  answer.statusCode(),
                  "application/json",
                  Json.MAPPER.readTree(answer.body())))
          .as(route)
          .isEmpty();
    }
  }

  @Test
  void anAdministratorCannotUseTheLink() throws Exception {
    for (String call : List.of("pair", "state", "data", "hand-over")) {
      assertThat(PairedSites.send(east, "POST", "/v1/mirror-link/" + call, "", "{}").statusCode())
          .isEqualTo(403);
    }
  }

  @Test
  void aSiteSeesNoMirrorOfAnotherPair() throws Exception {
    sites.mirrorNewVolume("private");
    String id =
        Names.mirrorOfPoint(west.json("mirror status private").at("/points/0/name").asText())
            .orElseThrow();

    HttpResponse<String> answer =
        PairedSites.send(
            east,
            "POST",
            "/v1/mirror-link/point",
            pairByHand("south"),
            "{\"mirror\":\"" + id + "\",\"epoch\":1,\"points\":[],\"beingCopied\":\"\"}");

    assertThat(answer.statusCode()).isEqualTo(404);
  }

  @Test
  void aMalformedRequestIsRefused() throws Exception {
    String secret = pairByHand("odd");
    for (String call : List.of("point", "changes", "data", "check", "hand-over")) {
      for (String body :
          List.of("", "null", "[]", "{}", "{\"mirror\":\"../volumes\"}", "{\"pieces\":[[-1,1]]}")) {
        assertThat(
                PairedSites.send(east, "POST", "/v1/mirror-link/" + call, secret, body)
                    .statusCode())
            .as(call + " " + body)
            .isEqualTo(422);
      }
    }
  }

  /** Pairs as a site that doesn't exist, and returns its secret. */
  private String pairByHand(String name) throws Exception {
    String invitation =
        Json.MAPPER
            .readTree(TokenText.decode(sites.token().substring("sdp1_".length()), 1))
            .path("secret")
            .asText();
    String secret = Pair.SECRET_PREFIX + Hashes.hex(name, 32);
    // West answers there, and refuses the secret.
    Endpoint endpoint = new Endpoint(List.of("http://" + west.admin()), "");
    String request =
        Json.MAPPER.writeValueAsString(
            new Messages.Pairing(name, "east", endpoint, secret, secret));
    assertThat(
            PairedSites.send(east, "POST", "/v1/mirror-link/pair", invitation, request)
                .statusCode())
        .isEqualTo(200);
    return secret;
  }

  @Test
  void aTransferContinuesFromItsPositionAfterACutLink() throws Exception {
    sites.mirrorNewVolume("cut");
    east.write("cut", 0, 8 * MIB, 2);
    west.run("mirror limit east --rate 256KiB/s");
    west.run("mirror sync cut --no-wait");
    west.eventually("mirror status cut -o json", "\"bytes\" ?: ?[1-9]");

    sites.link.cut();
    // Long enough for the attempt to fail, and to discard what it has fetched since its checkpoint.
    await()
        .during(Duration.ofSeconds(4))
        .atMost(Duration.ofMinutes(1))
        .until(() -> west.run("mirror status cut").contains("can't be reached"));
    long saved = west.json("mirror status cut").at("/transfer/bytes").asLong();
    assertThat(saved).isPositive();
    long before = PairedSites.copiedBytes(west);
    sites.link.repair();
    west.run("mirror limit east --rate none");

    PairedSites.awaitState(west, "cut", "ok");
    sites.assertSameAfterSync("cut", "cut");
    assertThat(PairedSites.copiedBytes(west) - before).isEqualTo(8L * MIB - saved);
  }

  @Test
  void aQuotaStopsNewStandbysUntilItIsRaised() throws Exception {
    west.run("mirror limit east --quota 1GiB");
    east.run("volume create large --size 2GiB");
    east.run("mirror create large large --to west --no-wait");

    east.eventually("mirror status", "their quota is 1GiB");
    west.run(3, "volume show large");

    west.run("mirror limit east --quota none");
    PairedSites.awaitState(west, "large", "ok");
  }

  @Test
  void aFullStandbyKeepsItsPointAndContinuesOnceItHasSpace() throws Exception {
    sites.mirrorNewVolume("full");
    byte[] complete = east.content("full");
    west.run("volume create filler --size 256MiB");
    try (BlockDevice filler = west.mount("filler")) {
      ByteBuffer data = ByteBuffer.wrap(new byte[MIB]);
      new Random(3).nextBytes(data.array());
      assertThatThrownBy(
              () -> {
                for (long offset = 0; offset < filler.sizeBytes(); offset += MIB) {
                  filler.write(offset, data.clear());
                }
              })
          .isInstanceOf(IOException.class);
    }
    east.write("full", 0, 8 * MIB, 4);

    west.run("mirror sync full --no-wait");

    east.eventually("mirror status full", "add space");
    assertThat(PairedSites.standbyContent(west, "full", "full")).isEqualTo(complete);
    west.run("volume delete filler --yes --now --disconnect");
    PairedSites.awaitState(west, "full", "ok");
    sites.assertSameAfterSync("full", "full");
  }
}
