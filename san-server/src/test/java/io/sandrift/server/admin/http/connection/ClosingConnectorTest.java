package io.sandrift.server.admin.http.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.Socket;
import java.nio.channels.SelectableChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.SelectorManager;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.junit.jupiter.api.Test;

class ClosingConnectorTest {

  @Test
  void aConnectionThatIsAcceptedDuringTheStopIsClosed() throws Exception {
    Server server = new Server();
    ServerConnector connector = new ClosingConnector(server, new HttpConnectionFactory());
    connector.setHost("127.0.0.1");
    CompletableFuture<SelectableChannel> accepting = new CompletableFuture<>();
    CompletableFuture<Boolean> stopped = new CompletableFuture<>();
    connector.addBean(
        new SelectorManager.AcceptListener() {
          @Override
          public void onAccepting(SelectableChannel channel) {
            accepting.complete(channel);
            stopped.join();
          }
        });
    server.addConnector(connector);
    server.start();

    try (Socket caller = new Socket(InetAddress.getLoopbackAddress(), connector.getLocalPort())) {
      accepting.get(1, TimeUnit.MINUTES);
      connector.stop();
      stopped.complete(true);
      server.stop();

      caller.setSoTimeout(30_000);
      assertThat(caller.getInputStream().read()).isEqualTo(-1);
    }
  }
}
