package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.ProcessorLag;
import io.sandrift.server.block.MapSource;
import io.sandrift.server.net.peer.PeerException;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMapFollower;
import io.sandrift.volume.partition.PartitionState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Fetches the partition map of a lineage (a volume with its snapshots and clones) from ZooKeeper,
 * or from other servers while this server cannot reach ZooKeeper. The other servers keep changing
 * the in-sync sets, so this server couldn't keep serving with an old map. Thread-safe.
 */
final class LineageMaps implements MapSource {
  /** Asks a peer for its cached map. */
  private static final Topic<byte[], byte[]> KNOWN = Topic.binary("map.known");

  /** Asks a peer for the map, which it first reads from ZooKeeper. */
  private static final Topic<byte[], byte[]> FRESH = Topic.binary("map.fresh");

  private static final Duration SHORT_WAIT = Duration.ofMillis(250);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);
  private static final int PEERS_ASKED = 2;

  private final ReplicationContext context;
  private final PartitionMapFollower follower;

  /** The query to peers, shared by all callers that currently need one. Guarded by this. */
  private CompletableFuture<?> peerQuery = CompletableFuture.completedFuture(null);

  LineageMaps(ReplicationContext context, PartitionMapFollower follower) {
    this.context = context;
    this.follower = follower;
  }

  /** Starts answering other servers. A query about a volume that isn't open here is refused. */
  static void serve(PeerRpc calls, Function<VolumeId, Optional<LineageMaps>> volumes) {
    Function<byte[], CompletableFuture<LineageMaps>> find =
        id ->
            volumes
                .apply(VolumeId.parse(new String(id, StandardCharsets.UTF_8)))
                .map(CompletableFuture::completedFuture)
                .orElseGet(
                    () ->
                        CompletableFuture.failedFuture(
                            new PeerException(
                                PeerException.Reason.REFUSED, "the volume isn't open here")));
    calls.serve(KNOWN, (from, id) -> find.apply(id).thenApply(maps -> maps.follower.toPeer()));
    calls.serve(FRESH, (from, id) -> find.apply(id).thenCompose(LineageMaps::fresh));
  }

  private CompletableFuture<byte[]> fresh() {
    return follower.refresh(current()).thenApply(map -> follower.toPeer());
  }

  @Override
  public PartitionMap current() {
    return follower.current();
  }

  @Override
  public CompletableFuture<PartitionMap> refresh(PartitionMap known) {
    CompletableFuture<PartitionMap> read = follower.refresh(known);
    return known.isReplicated()
        ? read.orTimeout(
                SHORT_WAIT.toMillis() * ProcessorLag.SYSTEM.stretch(), TimeUnit.MILLISECONDS)
            .exceptionallyCompose(failure -> askPeers())
        : read;
  }

  @Override
  public void expectChange() {
    follower.expectChange();
    if (!follower.isConnected()) {
      askPeers();
    }
  }

  /** See {@link PartitionStateWriter#change}. */
  CompletableFuture<PartitionMap> change(int partition, PartitionState to) {
    return context.entries().change(follower, partition, to);
  }

  /** Completes if that server reaches ZooKeeper, and so could write an entry. */
  CompletableFuture<?> isReadBy(ServerId server) {
    return ask(server, FRESH);
  }

  private synchronized CompletableFuture<PartitionMap> askPeers() {
    if (peerQuery.isDone()) {
      List<ServerId> others = new ArrayList<>(current().servers());
      others.remove(context.self());
      Collections.shuffle(others);
      peerQuery =
          CompletableFuture.allOf(
                  others.stream()
                      .limit(PEERS_ASKED)
                      .map(server -> ask(server, KNOWN))
                      .toArray(CompletableFuture<?>[]::new))
              .orTimeout(SHORT_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    }
    return peerQuery.handle((done, failure) -> current());
  }

  private CompletableFuture<?> ask(ServerId server, Topic<byte[], byte[]> topic) {
    byte[] id = current().volume().toString().getBytes(StandardCharsets.UTF_8);
    return context
        .calls()
        .ask(server, topic, id, CALL_TIMEOUT)
        .thenAcceptAsync(follower::adoptFromPeer, context.loop()::soon);
  }
}
