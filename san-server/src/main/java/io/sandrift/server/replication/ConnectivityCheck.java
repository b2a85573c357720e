package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a server that is cut off from its peers, but not from ZooKeeper, from removing them from
 * their in-sync sets. The server must first reach some peer, or wait long enough for the peers to
 * remove it instead. Runs on the loop.
 */
final class ConnectivityCheck {
  /** How long to wait if no peer answers. It is longer than a takeover needs. */
  static final Duration HEAD_START = Duration.ofMillis(2500);

  private static final int ASKED = 4;

  private final ServerId self;
  private final Supplier<Set<ServerId>> servers;
  private final BiConsumer<ServerId, Runnable> ping;
  private final ReplicaLoop loop;
  private @Nullable CompletableFuture<Void> search;

  /**
   * @param servers supplies the registered servers
   * @param ping pings a server, and runs the callback if it answers
   */
  ConnectivityCheck(
      ServerId self,
      Supplier<Set<ServerId>> servers,
      BiConsumer<ServerId, Runnable> ping,
      ReplicaLoop loop) {
    this.self = self;
    this.servers = servers;
    this.ping = ping;
    this.loop = loop;
  }

  void find(Runnable then) {
    if (search == null || search.isDone()) {
      search = search();
    }
    search.thenRun(() -> loop.soon(then));
  }

  private CompletableFuture<Void> search() {
    CompletableFuture<Void> over = new CompletableFuture<>();
    List<ServerId> others = new ArrayList<>(servers.get());
    others.remove(self);
    if (others.size() < 2) {
      // With only two servers, neither can tell which one is cut off.
      over.complete(null);
      return over;
    }
    Collections.shuffle(others);
    others.stream().limit(ASKED).forEach(server -> ping.accept(server, () -> over.complete(null)));
    loop.after(HEAD_START, () -> over.complete(null));
    return over;
  }
}
