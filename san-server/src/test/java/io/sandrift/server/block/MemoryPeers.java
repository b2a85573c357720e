package io.sandrift.server.block;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;

/** Calls between servers of one process, without a network; one thread answers all of them. */
public final class MemoryPeers implements AutoCloseable {

  private final Map<ServerId, Map<String, PeerCalls.Handler>> handlers = new ConcurrentHashMap<>();
  private final ExecutorService loop = Executors.newSingleThreadExecutor();
  private final Predicate<ServerId> isReachable;

  public MemoryPeers(Predicate<ServerId> isReachable) {
    this.isReachable = isReachable;
  }

  /** How one server asks and answers; a server that begins anew forgets its old answers. */
  public PeerCalls at(ServerId self) {
    Map<String, PeerCalls.Handler> own = new ConcurrentHashMap<>();
    handlers.put(self, own);
    return new PeerCalls() {
      @Override
      public CompletableFuture<byte[]> call(
          ServerId to, String topic, byte[] request, Duration deadline) {
        return CompletableFuture.supplyAsync(() -> answer(self, to, topic, request), loop)
            .thenCompose(answer -> answer);
      }

      @Override
      public void serve(String topic, Handler handler) {
        own.put(topic, handler);
      }
    };
  }

  private CompletableFuture<byte[]> answer(
      ServerId from, ServerId to, String topic, byte[] request) {
    if (!isReachable.test(to)) {
      return CompletableFuture.failedFuture(
          new PeerException(PeerException.Reason.UNREACHABLE, "no connection to " + to));
    }
    PeerCalls.Handler handler = handlers.get(to).get(topic);
    return handler == null
        ? CompletableFuture.failedFuture(
            new PeerException(PeerException.Reason.UNKNOWN_TOPIC, topic))
        : handler.handle(from, request);
  }

  @Override
  public void close() {
    loop.shutdown();
  }
}
