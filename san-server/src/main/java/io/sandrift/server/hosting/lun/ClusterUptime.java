package io.sandrift.server.hosting.lun;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The time since which at least one server has always been running. A unit that is open nowhere
 * keeps volatile state written since then, such as registrations without APTPL. Each server gets
 * the time from the others at startup, so it survives a rolling restart. Times are ZooKeeper
 * transaction ids. Thread-safe.
 */
final class ClusterUptime {

  private static final Topic<byte[], byte[]> TOPIC = Topic.binary("unit.power");
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(3);

  private final ServerId self;
  private final PeerRpc peers;
  private final ClusterMembers members;
  private final AtomicLong since = new AtomicLong(Long.MAX_VALUE);
  private volatile boolean haveAllAnswered;

  ClusterUptime(ServerId self, PeerCalls peers, ClusterMembers members) {
    this.self = self;
    this.peers = new PeerRpc(peers);
    this.members = members;
  }

  /** Starts answering other servers. Call this before this server becomes a member. */
  void serve() {
    peers.serve(
        TOPIC,
        (from, request) ->
            CompletableFuture.completedFuture(
                ByteBuffer.allocate(Long.BYTES).putLong(since.get()).array()));
  }

  /** Asks the members, unless all have answered before. */
  void learn() {
    if (!haveAllAnswered) {
      askAll();
    }
  }

  /** Fails without ZooKeeper. */
  CompletableFuture<Boolean> hasLastedSince(long changedAt) {
    return since.get() < changedAt
        ? CompletableFuture.completedFuture(true)
        : askAll().thenApply(asked -> since.get() < changedAt);
  }

  private CompletableFuture<Void> askAll() {
    return members
        .list()
        .thenCompose(
            listed -> {
              lower(listed.getOrDefault(self, Long.MAX_VALUE));
              CompletableFuture<?>[] answers =
                  listed.keySet().stream()
                      .filter(server -> !server.equals(self))
                      .map(server -> ask(server).thenAccept(this::lower))
                      .toArray(CompletableFuture<?>[]::new);
              return CompletableFuture.allOf(answers)
                  .thenRun(() -> haveAllAnswered = true)
                  .exceptionally(silent -> null);
            });
  }

  private CompletableFuture<Long> ask(ServerId server) {
    return peers
        .ask(server, TOPIC, new byte[0], ANSWER_LIMIT)
        .thenApply(answer -> ByteBuffer.wrap(answer).getLong());
  }

  private void lower(long time) {
    since.accumulateAndGet(time, Math::min);
  }
}
