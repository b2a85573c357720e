package io.sandrift.server.hosting.idle;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.ClosableLineage;
import io.sandrift.server.hosting.Hosting;
import io.sandrift.server.hosting.OnlineVolumes;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.replication.protocol.CloseReadiness;
import io.sandrift.server.replication.protocol.Replica;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Closes an idle lineage (a volume with its snapshots and clones) at the same time on all servers
 * that hold its replicas. They must act together, because a secondary that closed alone would be
 * removed from its in-sync sets.
 *
 * <pre>
 * ASK ──all ready──▶ PAUSE ──all ready──▶ CLOSE
 *  └─marks─▶ CLEAR     └─in use again─▶ RESUME
 * </pre>
 *
 * <p>If a replica still has resync marks (records of regions that may differ between replicas), the
 * attempt only clears them, and closes nothing. If the protocol is interrupted, paused primaries
 * resume after 1.5 s, and their replication links reopen the volume at the other servers. Runs on
 * the thread of its RPC handler.
 */
final class LineageClosing {

  private static final Topic<Order, CloseReadiness> TOPIC =
      Topic.json("volume.close", Order.class, CloseReadiness.class);
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

  enum Step {
    ASK,
    CLEAR,
    PAUSE,
    RESUME,
    CLOSE
  }

  /**
   * @param mapVersion all must know the same map
   */
  record Order(UUID lineage, int mapVersion, Step step) {}

  private final Hosting hosting;
  private final OnlineVolumes volumes;
  private final PeerRpc rpc;
  private final Predicate<ClosableLineage> isIdle;

  LineageClosing(
      Hosting hosting, OnlineVolumes volumes, PeerRpc rpc, Predicate<ClosableLineage> isIdle) {
    this.hosting = hosting;
    this.volumes = volumes;
    this.rpc = rpc;
    this.isIdle = isIdle;
  }

  void serve() {
    rpc.serve(
        TOPIC,
        (from, order) ->
            volumes
                .closable(new VolumeId(order.lineage()))
                .map(volume -> carryOut(order, volume))
                .orElse(completedFuture(CloseReadiness.READY)));
  }

  /** Makes one attempt; never fails. */
  CompletableFuture<?> attempt(PartitionMap map, Set<ServerId> servers) {
    Function<Step, CompletableFuture<CloseReadiness>> all =
        step -> tell(servers, new Order(map.volume().value(), map.version(), step));
    return all.apply(Step.ASK)
        .thenCompose(
            asked ->
                switch (asked) {
                  case BUSY -> completedFuture(asked);
                  case MARKED -> all.apply(Step.CLEAR);
                  case READY ->
                      all.apply(Step.PAUSE)
                          .thenCompose(
                              paused ->
                                  all.apply(
                                      paused == CloseReadiness.READY ? Step.CLOSE : Step.RESUME));
                });
  }

  private CompletableFuture<CloseReadiness> tell(Set<ServerId> servers, Order order) {
    return rpc.askAll(servers, TOPIC, order, ANSWER_TIMEOUT)
        .thenApply(
            answers ->
                answers.size() < servers.size()
                    ? CloseReadiness.BUSY
                    : answers.values().stream()
                        .reduce(CloseReadiness.READY, CloseReadiness::worse));
  }

  private CompletableFuture<CloseReadiness> carryOut(Order order, ClosableLineage volume) {
    return switch (order.step()) {
      case ASK -> readiness(order, volume);
      case CLEAR -> volume.replicas().prepareToClose().thenApply(done -> CloseReadiness.READY);
      case PAUSE ->
          readiness(order, volume)
              .thenCompose(
                  found ->
                      found == CloseReadiness.READY
                          ? each(volume, Replica::pause)
                          : completedFuture(found));
      case RESUME -> each(volume, Replica::resume);
      case CLOSE ->
          hosting
              .closeLineage(volume.spec().id())
              .thenCompose(
                  isClosed ->
                      isClosed
                          ? completedFuture(CloseReadiness.READY)
                          : each(volume, Replica::resume));
    };
  }

  private CompletableFuture<CloseReadiness> readiness(Order order, ClosableLineage volume) {
    return volume.map().version() == order.mapVersion() && isIdle.test(volume)
        ? volume.replicas().readiness()
        : completedFuture(CloseReadiness.BUSY);
  }

  private static CompletableFuture<CloseReadiness> each(
      ClosableLineage volume, Consumer<Replica> step) {
    return volume.replicas().forEachReplica(step).thenApply(done -> CloseReadiness.READY);
  }
}
