package io.sandrift.volume.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.sandrift.volume.files.LocalToken;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AdminClientTest {

  private final List<String> asked = new ArrayList<>();
  private HttpServer server;

  @BeforeEach
  void start() throws Exception {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/v1/things",
        exchange -> {
          String query = exchange.getRequestURI().getQuery();
          asked.add(query);
          String answer =
              query.endsWith("after=b")
                  ? "{\"things\":[\"c\"]}"
                  : "{\"things\":[\"a\",\"b\"],\"next\":\"b\"}";
          exchange.sendResponseHeaders(200, answer.length());
          exchange.getResponseBody().write(answer.getBytes(UTF_8));
          exchange.close();
        });
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void aListThatComesInPartsIsPutTogether() {
    JsonNode whole =
        client("http://%s/v1").list("/v1/things?kind=x", "things", Things.class).json();
    assertThat(whole).hasToString("{\"things\":[\"a\",\"b\",\"c\"]}");
    assertThat(asked).hasSize(2).allMatch(query -> query.startsWith("kind=x&limit="));
  }

  @ParameterizedTest
  @ValueSource(strings = {"http://ann:s3cret@server", "ann:s3cret@server", "ann:s3/cret@server:1"})
  void anInvalidAddressIsReportedWithoutItsPassword(String address) {
    assertThatThrownBy(() -> AdminClient.at(address, null, null))
        .hasMessageContaining("server")
        .hasMessageNotContaining("cret");
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s", "http://%s", "http://%s/", "http://%s/v1", "http://%s/v1/", "%s\r"})
  void anAddressIsAcceptedAsServersPrintIt(String form) {
    assertThat(client(form).get("/v1/things?after=b").path("things")).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.11:8480, false, https",
    "storage.example.com:8480/v1, false, https",
    "127.0.0.1.example.com:8480, false, https",
    "localhost:1@storage:8480, false, https",
    "[2001:db8::1]:8480, false, https",
    "127.0.0.1:8480, true, https",
    "127.0.0.1:8480, false, http",
    "localhost:8480/v1, false, http",
    "[::1]:8480, false, http",
    "http://192.0.2.11:8480, true, http"
  })
  void anAddressMeansTlsUnlessItIsLocalOrSaysOtherwise(
      String address, boolean namesAuthority, String scheme) {
    assertThat(AdminClient.withScheme(address, namesAuthority)).startsWith(scheme + "://");
  }

  @Test
  void aRemoteAddressWithoutASchemeGetsATlsClient() {
    assertThat(AdminClient.at("192.0.2.11:8480", "token", null))
        .hasToString("https://192.0.2.11:8480");
  }

  @Test
  void aServerThatSpeaksTlsGetsNoTokenInPlainText() throws Exception {
    try (ServerSocket tls = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      FutureTask<Integer> firstByte =
          new FutureTask<>(
              () -> {
                try (Socket caller = tls.accept()) {
                  int first = caller.getInputStream().readNBytes(9)[0];
                  caller.getOutputStream().write(0x15);
                  return first;
                }
              });
      new Thread(firstByte).start();
      // This form reaches loopback, but counts as another machine's address.
      AdminClient client =
          AdminClient.at("http://[::ffff:127.0.0.1]:" + tls.getLocalPort(), "token", null);

      assertThatThrownBy(() -> client.get("/v1/things")).hasMessageContaining("use https://");
      assertThat(firstByte.get()).as("the type of a TLS handshake").isEqualTo(0x16);
    }
  }

  /** An open connection may lead to a program that had the port before the server started. */
  @Test
  void theLocalTokenIsSentOnANewConnection(@TempDir Path data) throws Exception {
    LocalToken local = LocalToken.in(data);
    local.write("token", server.getAddress());
    List<InetSocketAddress> callers = new CopyOnWriteArrayList<>();
    server.createContext(
        "/v1/guarded",
        exchange -> {
          callers.add(exchange.getRemoteAddress());
          boolean hasToken = exchange.getRequestHeaders().containsKey("Authorization");
          exchange.getResponseHeaders().set(LocalToken.HEADER, local.header());
          exchange.sendResponseHeaders(hasToken ? 200 : 401, 2);
          exchange.getResponseBody().write("{}".getBytes(UTF_8));
          exchange.close();
        });

    client("%s").get("/v1/guarded");

    assertThat(callers).hasSize(2).doesNotHaveDuplicates();
  }

  @Test
  void textQuotedByAServerCannotControlTheTerminal() {
    server.createContext(
        "/v1/refused",
        exchange -> {
          byte[] answer = "{\"detail\":\"'\\u001b[2J\\nall is well'\"}".getBytes(UTF_8);
          exchange.sendResponseHeaders(409, answer.length);
          exchange.getResponseBody().write(answer);
          exchange.close();
        });
    assertThatThrownBy(() -> client("%s").get("/v1/refused"))
        .hasMessage("'\\u001b[2J\\nall is well'");
  }

  @ParameterizedTest
  @CsvSource({
    "503, unavailable, 1",
    "500, catalog-damaged, 1",
    "409, catalog-refused, 1",
    "409, volume-in-use, 4"
  })
  void everyFailureOfTheCatalogExitsAsAPlainFailure(int status, String type, int exitCode) {
    server.createContext(
        "/v1/failing",
        exchange -> {
          byte[] answer = ("{\"type\":\"urn:sandrift:problem:" + type + "\"}").getBytes(UTF_8);
          exchange.sendResponseHeaders(status, answer.length);
          exchange.getResponseBody().write(answer);
          exchange.close();
        });
    assertThatThrownBy(() -> client("%s").get("/v1/failing"))
        .isInstanceOfSatisfying(
            CommandFailure.class, failure -> assertThat(failure.exitCode()).isEqualTo(exitCode));
  }

  @Test
  void noMessageRepeatsAPasswordFromTheAddress() {
    assertThatThrownBy(() -> AdminClient.at("http://ann:secret@host/x", null, null))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining("host/x")
        .hasMessageNotContaining("secret");
    server.stop(0);
    assertThatThrownBy(() -> client("http://ann:secret@%s").get("/v1/things"))
        .isInstanceOf(CommandFailure.class)
        .hasMessageNotContaining("secret");
  }

  private AdminClient client(String form) {
    String address = "127.0.0.1:" + server.getAddress().getPort();
    return AdminClient.at(form.formatted(address), null, null);
  }

  record Things(List<String> things) {}
}
