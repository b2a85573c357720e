package io.sandrift.server.mirroring.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.sandrift.load.AtLimit;
import io.sandrift.load.Longest;
import io.sandrift.load.json.Json;
import io.sandrift.server.mirroring.state.Health;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.server.mirroring.state.MirrorReport;
import io.sandrift.server.mirroring.state.MirrorSettings;
import io.sandrift.server.mirroring.state.Names;
import io.sandrift.server.mirroring.state.Position;
import io.sandrift.server.mirroring.state.Readiness;
import io.sandrift.server.mirroring.state.SiteRole;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.mirroring.MirrorRole;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls a mock of the other site that answers wrongly. */
@Tag("S11")
class LinkClientTest {

  private static final Messages.StateRequest REQUEST = new Messages.StateRequest(null);
  private static final byte[] NO_MIRRORS = LinkCodec.encodeAnswer(new Messages.State(List.of()));

  private final List<HttpServer> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  @Test
  void theNextAddressAnswersIfOneCannot() throws IOException {
    LinkClient link = linkTo(serve(503, new byte[0], ""), serveChecked(NO_MIRRORS));

    assertThat(link.call(LinkCall.STATE, REQUEST).mirrors()).isEmpty();
  }

  @Test
  void theAnswerToAnotherRequestIsRefused() throws IOException {
    LinkClient link =
        linkTo(serve(200, NO_MIRRORS, LinkCodec.checksum(new byte[] {1}, NO_MIRRORS)));

    assertThatThrownBy(() -> link.call(LinkCall.STATE, REQUEST))
        .hasMessageContaining("checksum is wrong");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "null",
        "[]",
        "{}",
        "{\"mirrors\":[null]}",
        "{\"mirrors\":[{\"id\":\"../volumes\"}]}"
      })
  void aMalformedAnswerIsNamedAsSuch(String json) throws IOException {
    LinkClient link =
        linkTo(serveChecked(LinkCodec.encodeAnswer(json.getBytes(StandardCharsets.UTF_8))));

    assertThatThrownBy(() -> link.call(LinkCall.STATE, REQUEST))
        .isInstanceOf(MirrorException.class)
        .hasMessageContaining("site 'east' has sent a malformed answer");
  }

  @Test
  void anAnswerPastTheLimitIsCutOff() throws IOException {
    LinkClient link = linkTo(serveChecked(new byte[LinkCall.STATE.maxAnswerBytes() + 1]));

    assertThatThrownBy(() -> link.call(LinkCall.STATE, REQUEST)).hasMessageContaining("too long");
  }

  @Test
  void anAnswerThatStallsAfterItsHeadersTimesOut() throws IOException {
    LinkClient link = linkTo(serve(exchange -> exchange.sendResponseHeaders(200, 100)));

    assertThatThrownBy(() -> link.call(LinkCall.STATE.within(Duration.ofMillis(200)), REQUEST))
        .hasMessageContaining("no answer in time");
  }

  @Test
  void aRefusedSecretAsksForANewPairing() throws IOException {
    LinkClient link = linkTo(serve(401, new byte[0], ""));

    assertThatThrownBy(() -> link.call(LinkCall.STATE, REQUEST))
        .hasMessageContaining("sandrift mirror pair");
  }

  @Test
  void aProbeTakesNoOtherProgramForASite() throws IOException {
    LinkClient link = linkTo(serve(401, new byte[0], ""));

    assertThatThrownBy(() -> link.probe(Duration.ofSeconds(30)))
        .hasMessageContaining("isn't the answer of a site");
  }

  @Test
  void aProbeNeedsOnlyOneAddressThatWorks() throws IOException {
    byte[] refusal = Json.bytes(Map.of("type", "urn:sandrift:problem:unauthenticated"));

    linkTo(serve(502, new byte[0], ""), serve(401, refusal, "")).probe(Duration.ofSeconds(30));
  }

  @Test
  void anotherMachineIsReachedOnlyWithTls() {
    assertThatThrownBy(() -> new Endpoint(List.of("http://192.0.2.11:8480"), ""))
        .hasMessageContaining("without TLS");
  }

  @Test
  void dataThatDoNotFitTheirRequestAreRefused() {
    List<Pieces.Piece> pieces = List.of(new Pieces.Piece(0, 512, ""));
    byte[] content = new byte[512];
    content[7] = 1;
    byte[] whole = Pieces.encode(pieces, List.of(content));

    assertThat(Pieces.decode(pieces, whole).get(pieces.get(0))).isEqualTo(content);
    // The last claims that the standby has data whose hash it never sent.
    for (byte[] wrong :
        List.of(Arrays.copyOf(whole, 512), Arrays.copyOf(whole, 514), new byte[0], new byte[1])) {
      assertThatThrownBy(() -> Pieces.decode(pieces, wrong))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  @AtLimit("mirrors")
  void theStateOfTheMostMirrorsWithTheLongestTextsArrives() throws IOException {
    String label =
        IntStream.range(0, 4)
            .mapToObj(i -> Longest.padded("k" + i + "=", 255))
            .collect(Collectors.joining(","));
    MirrorView.Problem problem = new MirrorView.Problem("c".repeat(99), "a".repeat(9999));
    List<MirrorReport> reports = new ArrayList<>();
    for (int i = 0; i < Mirror.MAX_MIRRORS; i++) {
      String id = "%08x".formatted(i);
      String point = Names.newPoint(id, Instant.EPOCH);
      reports.add(
          new MirrorReport(
              id,
              Longest.name(i),
              new MirrorSettings(86_400, label),
              new SiteRole(MirrorRole.STANDBY, 1L << 52, true, point, true),
              point,
              true,
              new Position(63, 64L << 40, Long.MAX_VALUE, 1 / 3.0),
              new Health("\u0001".repeat(9999), true, Instant.EPOCH, Long.MAX_VALUE),
              Long.MAX_VALUE,
              new Readiness("o".repeat(99), Collections.nCopies(99, problem))));
    }
    LinkClient link = linkTo(serveChecked(LinkCodec.encodeAnswer(new Messages.State(reports))));

    assertThat(link.call(LinkCall.STATE, REQUEST).mirrors())
        .map(MirrorReport::id)
        .isEqualTo(reports.stream().map(MirrorReport::id).toList());
  }

  private static LinkClient linkTo(String... addresses) {
    return new LinkClient(
        "east", new Endpoint(List.of(addresses), ""), Pair.newSecret(), bytes -> {});
  }

  private String serveChecked(byte[] answer) throws IOException {
    return serve(200, answer, LinkCodec.checksum(Json.bytes(REQUEST), answer));
  }

  private String serve(int status, byte[] answer, String checksum) throws IOException {
    return serve(
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders().add(LinkCodec.CHECKSUM_HEADER, checksum);
            exchange.sendResponseHeaders(status, answer.length == 0 ? -1 : answer.length);
            exchange.getResponseBody().write(answer);
          }
        });
  }

  private String serve(HttpHandler handler) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    servers.add(server);
    server.createContext("/", handler);
    server.start();
    return "http://127.0.0.1:" + server.getAddress().getPort();
  }
}
