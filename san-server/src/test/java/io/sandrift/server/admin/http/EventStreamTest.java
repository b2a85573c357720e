package io.sandrift.server.admin.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.admin.monitoring.EventsResource;
import io.sandrift.volume.api.monitoring.LoadView;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EventStreamTest {
  private final EventsResource events =
      new EventsResource(
          () -> new LoadView(Instant.EPOCH, 0, 0, 1, List.of(), null),
          () -> CompletableFuture.completedFuture(Map.of()));
  private final AdminServer server =
      OpenServers.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), List.of(events));
  private Socket viewer;
  private BufferedReader received;

  @BeforeEach
  void listen() throws Exception {
    server.start();
    viewer = new Socket(InetAddress.getLoopbackAddress(), server.port());
    viewer
        .getOutputStream()
        .write("GET /v1/events HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n".getBytes(US_ASCII));
    received = new BufferedReader(new InputStreamReader(viewer.getInputStream(), US_ASCII));
    assertThat(received.lines().anyMatch("event: load"::equals)).isTrue();
  }

  @AfterEach
  void stop() throws Exception {
    viewer.close();
    server.close();
  }

  @Test
  void aStreamThatIsEndedClosesItsConnection() {
    events.close();
    assertThat(received.lines().count()).isPositive();
  }

  @Test
  void aStreamCanBeEndedAfterTheServerHasStopped() {
    server.close();
    events.close();
    assertThat(received.lines().count()).isPositive();
  }
}
