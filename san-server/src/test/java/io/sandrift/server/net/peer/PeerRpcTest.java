package io.sandrift.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.eclipse.jetty.server.Handler;
import org.junit.jupiter.api.Test;

class PeerRpcTest {

  /** Refuses every call. */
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
  void aFailureHasThePeersMessageWithoutWrappers() {
    PeerRpc rpc = new PeerRpc(new Refusing(), Runnable::run);
    assertThat(
            rpc.ask(
                    new ServerId("b"),
                    Topic.json("x", String.class, String.class),
                    "?",
                    Duration.ofSeconds(1))
                .exceptionally(Throwable::getMessage)
                .join())
        .isEqualTo("the server stops");
  }
}
