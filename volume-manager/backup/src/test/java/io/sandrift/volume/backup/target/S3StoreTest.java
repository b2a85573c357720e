package io.sandrift.volume.backup.target;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What real stores demand and answer, played by a server on loopback that is also the proxy. */
class S3StoreTest {

  private static final String LIST =
      "<ListBucketResult><IsTruncated>false</IsTruncated><Contents><Key>p/root</Key><ETag>&quot;%s&quot;</ETag></Contents></ListBucketResult>";

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final String address = "127.0.0.1:" + server.getAddress().getPort();
  private final List<HttpExchange> seen = new CopyOnWriteArrayList<>();
  private volatile String tag = "one";

  S3StoreTest() throws IOException {}

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private ObjectStore serve(HttpHandler handler) {
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            seen.add(exchange);
            exchange.getRequestBody().readAllBytes();
            handler.handle(exchange);
          }
        });
    server.start();
    return new TargetLocation("s3://bucket/p", "http://" + address, "", "").open("id", "secret");
  }

  private static void answer(HttpExchange exchange, int status, String body) throws IOException {
    exchange.sendResponseHeaders(status, 0);
    exchange.getResponseBody().write(body.getBytes(UTF_8));
  }

  private static String error(String code, String message) {
    return "<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>";
  }

  @Test
  void anUploadCarriesTheChecksumThatObjectLockDemands() {
    serve(exchange -> answer(exchange, 200, "")).put("a", "abc".getBytes(UTF_8));

    assertThat(seen.get(0).getRequestHeaders().getFirst("Content-MD5"))
        .isEqualTo("kAFQmDzST7DWlj99KOF/cg==");
  }

  @Test
  void aFullBucketIsToldInTheStoresWords() {
    ObjectStore store =
        serve(
            exchange ->
                answer(exchange, 403, error("AccessDenied", "the size quota\n is reached")));

    assertThatThrownBy(() -> store.put("a", new byte[1]))
        .hasMessageContainingAll("is full", "the size quota is reached")
        .hasMessageNotContaining("credentials");
  }

  @Test
  void aForbiddenDeletionIsNoFailure() {
    assertThat(serve(exchange -> answer(exchange, 403, error("AccessDenied", ""))).tryDelete("a"))
        .isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"http://s3.invalid", "http://bucket.s3.invalid"})
  void aStoreThatWantsTheBucketInTheHostIsReachedThroughAProxy(String endpoint) {
    serve(
        exchange -> {
          boolean isRight =
              exchange
                  .getRequestURI()
                  .toString()
                  .matches("http://bucket\\.s3\\.invalid/(\\?.*|p/root)");
          answer(exchange, isRight ? 200 : 403, isRight ? LIST : error("UseTheHost", ""));
        });
    Map<String, String> environment = Map.of("http_proxy", "http://me:p%40ss@" + address);

    ObjectStore store =
        new TargetLocation("s3://bucket/p", endpoint, "", "")
            .addressed("id", "secret", environment)
            .open("id", "secret", environment);

    assertThat(store.list("", "").names()).containsExactly("root");
    assertThat(store.get("root")).isPresent();
    assertThat(seen.get(0).getRequestHeaders().getFirst("Proxy-Authorization"))
        .isEqualTo("Basic bWU6cEBzcw==");
  }

  @Test
  void aListedObjectIsReadAgainOnlyIfItsTagHasChanged() {
    ObjectStore store =
        serve(
            exchange -> {
              exchange.getResponseHeaders().add("ETag", '"' + tag + '"');
              answer(
                  exchange,
                  200,
                  exchange.getRequestURI().getQuery() == null ? tag : LIST.formatted(tag));
            });
    store.getListed("root");
    store.list("", "");

    assertThat(store.getListed("root")).contains("one".getBytes(UTF_8));
    assertThat(seen).hasSize(2);

    tag = "two";
    store.list("", "");
    assertThat(store.getListed("root")).contains("two".getBytes(UTF_8));
  }

  @Test
  void aListThatBeginsWithItsMarkerAgainHasEachVersionOnce() {
    List<String> all = List.of("a1", "b5", "b4", "b3", "b2", "b1", "c1", "d1");
    VersionedStore store =
        (VersionedStore)
            serve(
                exchange -> {
                  Map<String, String> query = new HashMap<>();
                  for (String pair : exchange.getRequestURI().getQuery().split("&", -1)) {
                    query.put(pair.split("=", -1)[0], pair.replaceFirst("^[^=]*=?(p/)?", ""));
                  }
                  String marker = query.getOrDefault("version-id-marker", query.get("key-marker"));
                  List<String> rest =
                      all.stream()
                          .dropWhile(id -> marker != null && !id.startsWith(marker))
                          .filter(id -> id.startsWith(query.get("prefix")))
                          .toList();
                  StringBuilder xml = new StringBuilder("<R><IsTruncated>" + (rest.size() > 3));
                  xml.append("</IsTruncated>");
                  for (String id : rest.subList(0, Math.min(3, rest.size()))) {
                    xml.append(
                        "<Version><Key>p/%s</Key><VersionId>%s</VersionId><LastModified>2026-01-01T00:00:00Z</LastModified></Version>"
                            .formatted(id.charAt(0), id));
                  }
                  if (rest.size() > 3) {
                    xml.append(
                        "<NextKeyMarker>p/%s</NextKeyMarker><NextVersionIdMarker>%s</NextVersionIdMarker>"
                            .formatted(rest.get(2).charAt(0), rest.get(2)));
                  }
                  answer(exchange, 200, xml + "</R>");
                });

    VersionedStore.Versions first = store.versions("", "");
    VersionedStore.Versions second = store.versions("", first.next());

    assertThat(first.versions())
        .extracting(VersionedStore.Version::id)
        .containsExactly("a1", "b1", "b2", "b3", "b4", "b5");
    assertThat(second.versions())
        .extracting(VersionedStore.Version::id)
        .containsExactly("c1", "d1");
    assertThat(second.next()).isEmpty();
  }

  @Test
  void onlyTheVersionInTheAnswerToAReadShowsThatABucketKeepsVersions() {
    ObjectStore store =
        serve(
            exchange -> {
              exchange.getResponseHeaders().add("x-amz-version-id", "7");
              answer(exchange, 200, "");
            });

    store.put("a", new byte[1]);
    assertThat(store.adviceOnVersions()).isEmpty();
    store.get("a");
    assertThat(store.adviceOnVersions()).contains("keeps versions");
  }

  @Test
  void anEndlessObjectIsCutOff() {
    ObjectStore store =
        serve(
            exchange -> {
              exchange.sendResponseHeaders(200, 0);
              while (true) {
                exchange.getResponseBody().write(new byte[1 << 16]);
              }
            });

    assertThat(store.get("a").orElseThrow().length).isLessThan(2 * ObjectStore.MAX_BYTES);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/mnt/nas", "/mnt/nas/", "file:/mnt/nas", "file:///mnt/nas"})
  void aPlainPathIsADirectory(String url) {
    assertThat(new TargetLocation(url, "", "", "").url()).isEqualTo("file:///mnt/nas");
  }

  @ParameterizedTest
  @ValueSource(strings = {"nas", "file://host/nas", "//host/share"})
  void aPathThatMayMeanSomethingElseIsRefused(String url) {
    assertThatThrownBy(() -> new TargetLocation(url, "", "", ""))
        .hasMessageContaining("absolute path");
  }
}
