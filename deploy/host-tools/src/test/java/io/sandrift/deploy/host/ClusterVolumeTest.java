package io.sandrift.deploy.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import io.sandrift.server.node.member.HostToken;
import io.sandrift.volume.cli.CommandFailure;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The server takes a token once, and then closes the connection without an answer. */
class ClusterVolumeTest {

  private final AtomicBoolean isSpent = new AtomicBoolean();
  private HttpServer server;
  private ClusterVolume volume;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().readAllBytes();
            if (isSpent.getAndSet(true)) {
              exchange.sendResponseHeaders(401, -1);
            }
          }
        });
    server.start();
    List<String> urls = List.of("http://127.0.0.1:" + server.getAddress().getPort());
    volume = ClusterVolume.asHost("db", new HostToken.Cluster(urls, ""), "token");
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @Test
  void aBrokenConnectionIsNoRefusal() {
    assertThat(volume.hasSurelyRefused(spend())).isFalse();
  }

  @Test
  void aUsedTokenIsSurelyRefused() {
    isSpent.set(true);

    assertThat(spend()).hasMessageContaining("has been used").matches(volume::hasSurelyRefused);
  }

  private CommandFailure spend() {
    Attachment attachment = Attachment.create("host", "machine", true);
    return assertThrows(CommandFailure.class, () -> volume.redeemToken(attachment, true, false));
  }
}
