package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.Mesh;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.server.Handler;
import org.junit.jupiter.api.Test;

class MeshTest {

  /** Refuses whatever is asked. */
  private static final class Refusing implements PeerCalls {
    @Override
    public CompletableFuture<byte[]> call(
        ServerId server, String topic, byte[] request, Duration deadline) {
      return CompletableFuture.failedFuture(
          new PeerException(PeerException.Reason.REFUSED, "the server stops"));
    }

    @Override
    public void serve(String topic, Handler handler) {}
  }

  @Test
  void aFailureSaysWhyAndNotWhichClassSaysSo() {
    Mesh mesh = new Mesh(new Refusing(), Runnable::run);
    assertThat(
            mesh.ask(new ServerId("b"), "x", "?", String.class, Duration.ofSeconds(1))
                .exceptionally(Throwable::getMessage)
                .join())
        .isEqualTo("the server stops");
  }
}
