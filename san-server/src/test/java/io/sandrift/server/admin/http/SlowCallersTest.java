package io.sandrift.server.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.server.admin.http.connection.RequestLimits;
import io.sandrift.volume.api.ApiRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Who sends slowly, or much at once, keeps nobody else from the admin API. */
@Tag("security")
@Timeout(60)
@Tag("long")
class SlowCallersTest {

  /** Far more than there are threads. */
  private static final int MANY = 40;

  /** Of addresses that don't matter here, so that only deadlines do. */
  private static final RequestLimits SHORT =
      new RequestLimits(
          100, 60, Duration.ofSeconds(2), Duration.ofSeconds(2), 10, 1 << 10, address -> false);

  private final CountDownLatch released = new CountDownLatch(1);
  private final List<Socket> sockets = new ArrayList<>();
  private AdminServer server;

  /** A route that waits, as one does for a ZooKeeper that is away. */
  private final class Waiting implements AdminResource {
    @Override
    public void routes(AdminRoutes routes) {
      routes
          .page("/wait", Role.ANYONE, exchange -> awaitRelease())
          .page("/health/ready", Role.ANYONE, exchange -> awaitRelease())
          .page("/quick", Role.ANYONE, exchange -> exchange.answer(new Empty()))
          .post("/poke", Role.OPERATOR, exchange -> exchange.answer(exchange.body(Poke.class)));
    }
  }

  private void awaitRelease() {
    try {
      released.await();
    } catch (InterruptedException e) {
      // The server is being closed.
    }
  }

  @AfterEach
  void stop() throws IOException {
    released.countDown();
    for (Socket socket : sockets) {
      socket.close();
    }
    server.close();
  }

  @BeforeEach
  void start() throws Exception {
    start(SHORT);
  }

  private void start(RequestLimits limits) throws Exception {
    InetAddress loopback = InetAddress.getByName("127.0.0.1");
    server =
        new AdminServer(
            new InetSocketAddress(loopback, 0),
            null,
            OpenServers.authenticator(loopback),
            new MutationHandler(entry -> {}, "alpha", InstantSource.system()),
            limits,
            List.of(new Waiting()));
    server.start();
  }

  @Test
  void aRequestIsAnsweredWhileManyBodiesTrickleIn() throws Exception {
    for (int i = 0; i < MANY; i++) {
      send(post(500) + "{");
    }
    assertThat(answer(send(get("/quick")))).startsWith("HTTP/1.1 200");
  }

  @Test
  void aBodyThatNeverEndsIsCutOffThoughBytesKeepComing() throws Exception {
    assertThat(isClosedWhileTrickling(send(post(100_000) + "{"))).isTrue();
  }

  @Test
  void aHeaderThatNeverEndsIsCutOffThoughBytesKeepComing() throws Exception {
    assertThat(isClosedWhileTrickling(send("GET /quick HTTP/1.1\r\nX-Long: "))).isTrue();
  }

  @Test
  void aSecondHeaderOnAConnectionHasTheSameDeadline() throws Exception {
    Socket socket = send(get("/quick"));
    assertThat(answer(socket)).startsWith("HTTP/1.1 200");
    socket
        .getOutputStream()
        .write("GET /quick HTTP/1.1\r\nX-Long: ".getBytes(StandardCharsets.US_ASCII));
    assertThat(isClosedWhileTrickling(socket)).isTrue();
  }

  @Test
  void healthIsAnsweredWhenEveryThreadWaits() throws Exception {
    for (int i = 0; i < MANY; i++) {
      send(get("/wait"));
    }
    assertThat(answer(send(get("/health")))).startsWith("HTTP/1.1 200");
  }

  @Test
  void healthIsAnsweredWhileReadinessChecksWait() throws Exception {
    for (int i = 0; i < MANY; i++) {
      send(get("/health/ready"));
    }
    assertThat(answer(send(get("/health")))).startsWith("HTTP/1.1 200");
  }

  @Test
  void anAnswerMayTakeLongerThanARequestMay() throws Exception {
    Socket waiting = send(get("/wait"));
    assertThat(isClosedWhileTrickling(send("GET /quick HTTP/1.1\r\nX-Long: "))).isTrue();
    assertThat(isClosedWhileTrickling(send(post(100_000) + "{"))).isTrue();
    released.countDown();
    assertThat(answer(waiting)).startsWith("HTTP/1.1 200");
  }

  @Test
  void aRequestForWhichThereIsNoThreadIsToldToComeAgain() throws Exception {
    List<Socket> waiting = new ArrayList<>();
    for (int i = 0; i < MANY; i++) {
      waiting.add(send(get("/wait")));
    }
    Socket refused = null;
    while (refused == null) {
      for (Socket socket : waiting) {
        refused = socket.getInputStream().available() > 0 ? socket : refused;
      }
    }
    assertThat(answer(refused)).startsWith("HTTP/1.1 429").contains("too many requests wait");
  }

  @Test
  void anAddressThatHasItsConnectionsGetsNoMoreUntilOneIsClosed() throws Exception {
    server.close();
    start(
        new RequestLimits(
            100, 2, Duration.ofMinutes(1), Duration.ofMinutes(1), 10, 1 << 10, address -> false));
    Socket first = send(get("/quick"));
    assertThat(answer(first)).startsWith("HTTP/1.1 200");
    assertThat(answer(send(get("/quick")))).startsWith("HTTP/1.1 200");
    assertThat(answer(send(get("/quick")))).isEmpty();
    first.close();
    String again = "";
    while (again.isEmpty()) {
      again = answer(send(get("/quick")));
    }
    assertThat(again).startsWith("HTTP/1.1 200");
  }

  @Test
  void aProxyMayHaveMoreConnectionsThanOneAddress() throws Exception {
    server.close();
    start(
        new RequestLimits(
            100,
            2,
            Duration.ofMinutes(1),
            Duration.ofMinutes(1),
            10,
            1 << 10,
            InetAddress::isLoopbackAddress));
    for (int i = 0; i < 3; i++) {
      assertThat(answer(send(get("/quick")))).startsWith("HTTP/1.1 200");
    }
  }

  private static String get(String path) {
    return "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
  }

  private static String post(int length) {
    return "POST /poke HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
        + "Content-Length: "
        + length
        + "\r\n\r\n";
  }

  private Socket send(String text) throws IOException {
    Socket socket = new Socket("127.0.0.1", server.port());
    sockets.add(socket);
    socket.setSoTimeout(30_000);
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  /** What comes first; empty if the connection was closed instead. */
  private static String answer(Socket socket) {
    try {
      byte[] bytes = new byte[4096];
      int read = socket.getInputStream().read(bytes);
      return read < 0 ? "" : new String(bytes, 0, read, StandardCharsets.US_ASCII);
    } catch (IOException e) {
      return "";
    }
  }

  /** Sends a byte now and then, which is all that an idle time-out asks for. */
  private static boolean isClosedWhileTrickling(Socket socket) throws IOException {
    socket.setSoTimeout(100);
    long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
    while (System.nanoTime() < deadline) {
      try {
        socket.getOutputStream().write('x');
        if (socket.getInputStream().read() < 0) {
          return true;
        }
      } catch (SocketTimeoutException e) {
        // Still open.
      } catch (IOException e) {
        return true;
      }
    }
    return false;
  }

  record Empty() {}

  public record Poke(JsonNode a) implements ApiRequest {}
}
