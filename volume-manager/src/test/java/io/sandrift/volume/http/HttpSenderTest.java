package io.sandrift.volume.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class HttpSenderTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int MAX_BYTES = 5;

  private final ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  private final String address = "127.0.0.1:" + server.getLocalPort();
  private final CompletableFuture<List<String>> request = new CompletableFuture<>();

  HttpSenderTest() throws IOException {}

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  @Test
  void aBodyAtTheLimitIsComplete() throws Exception {
    answer("200 OK\r\nContent-Length: 5\r\n\r\n12345");

    assertThat(get(TIMEOUT).requireComplete().body()).asString(US_ASCII).isEqualTo("12345");
  }

  @Test
  void aLongerBodyIsCutAndItsConnectionClosed() throws Exception {
    CompletableFuture<Void> closed = answer("200 OK\r\nContent-Length: 99\r\n\r\n123456");

    HttpAnswer answer = get(TIMEOUT);

    assertThat(answer.body()).asString(US_ASCII).isEqualTo("12345");
    assertThatThrownBy(answer::requireComplete).hasMessageContaining("too long");
    assertThat(closed).succeedsWithin(TIMEOUT);
  }

  @Test
  void aStalledBodyTimesOut() {
    answer("200 OK\r\nContent-Length: 5\r\n\r\n12");

    assertThatThrownBy(() -> get(Duration.ofMillis(300))).isInstanceOf(HttpTimeoutException.class);
  }

  @Test
  void aClosedPortGivesAMessage() throws Exception {
    server.close();

    assertThatThrownBy(() -> get(TIMEOUT))
        .isInstanceOf(ConnectException.class)
        .hasMessageMatching("(?i).*connection.*");
  }

  @Test
  void theProxyGetsItsPasswordWithConnect() throws Exception {
    answer("407 No\r\nProxy-Authenticate: Basic realm=a\r\nContent-Length: 0\r\n\r\n");
    HttpSender http = HttpSender.proxied("", TIMEOUT, Map.of("https_proxy", "me:pw@" + address));

    HttpAnswer answer =
        http.send(http.request(URI.create("https://store.invalid")), MAX_BYTES, TIMEOUT);

    assertThat(request.get())
        .contains("CONNECT store.invalid:443 HTTP/1.1", "Proxy-Authorization: Basic bWU6cHc=");
    assertThat(answer.status()).isEqualTo(407);
  }

  private HttpAnswer get(Duration timeout) throws IOException, InterruptedException {
    HttpSender http = HttpSender.proxied("", TIMEOUT, Map.of());
    return http.send(http.request(URI.create("http://" + address)), MAX_BYTES, timeout);
  }

  /** Answers one request. The result completes when the client has closed the connection. */
  private CompletableFuture<Void> answer(String fromStatus) {
    return CompletableFuture.runAsync(
        () -> {
          try (Socket client = server.accept()) {
            BufferedReader in =
                new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
            request.complete(in.lines().takeWhile(line -> !line.isEmpty()).toList());
            client.getOutputStream().write(("HTTP/1.1 " + fromStatus).getBytes(US_ASCII));
            in.read();
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        task -> {
          Thread thread = new Thread(task);
          thread.setDaemon(true);
          thread.start();
        });
  }
}
