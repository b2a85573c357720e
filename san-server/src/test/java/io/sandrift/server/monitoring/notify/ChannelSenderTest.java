package io.sandrift.server.monitoring.notify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.monitoring.notify.policy.Channel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Audit entries for a webhook on loopback that accepts a connection, but doesn't read. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ChannelSenderTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final List<JsonNode> SHORT = List.of(Json.MAPPER.createObjectNode());

  /** More than the sockets' buffers hold, so that the write blocks. */
  private static final List<JsonNode> LONG =
      List.of(
          Json.MAPPER.createObjectNode().put("kind", "change").put("body", "x".repeat(16 << 20)));

  private final ChannelSender sender =
      new ChannelSender(new ServerId("a"), () -> "", new byte[32], Duration.ofMillis(500));
  private final CompletableFuture<Boolean> repaired = new CompletableFuture<>();
  private final AtomicInteger requests = new AtomicInteger();
  private final Worker handlers = new Worker("receiver", 2);
  private HttpServer receiver;
  private Channel channel;

  @BeforeEach
  void listen() throws IOException {
    receiver = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    receiver.setExecutor(handlers);
    receiver.createContext(
        "/",
        exchange -> {
          if (requests.incrementAndGet() == 1) {
            repaired.join();
          }
          exchange.getRequestBody().readAllBytes();
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    receiver.start();
    String url = "http://127.0.0.1:" + receiver.getAddress().getPort();
    channel =
        new Channel(
            "siem",
            Instant.EPOCH,
            Channel.Kind.AUDIT_WEBHOOK,
            url,
            sender.seal("siem", url + "/"),
            "",
            "lab",
            false,
            Channel.Format.JSON,
            0,
            null);
  }

  @AfterEach
  void stop() {
    repaired.complete(true);
    receiver.stop(0);
    handlers.close();
    sender.close();
  }

  @Test
  void aBlockedDeliveryFailsAndHoldsOneThreadUntilTheReceiverIsRepaired() {
    assertThatThrownBy(() -> sender.forward(channel, LONG, List::of))
        .hasMessageContaining("doesn't answer in time");
    await().atMost(TIMEOUT).until(() -> requests.get() == 1);

    assertThatThrownBy(() -> sender.forward(channel, SHORT, List::of))
        .hasMessageContaining("doesn't answer in time");
    assertThat(requests).hasValue(1);

    repaired.complete(true);
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> sender.forward(channel, SHORT, List::of));
  }
}
