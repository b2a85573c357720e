package io.sandrift.server.hosting.snapshot;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.partition.PartitionMap;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One attempt to take a crash-consistent snapshot in one or more lineages (a lineage is a volume
 * with its snapshots and clones), by briefly holding back writes at all their primaries at the same
 * instant. That instant is called the cut. The methods block, and throw {@link
 * RetryableSnapshotException} if the attempt fails.
 *
 * <pre>
 *   LEARN     each primary reads the new snapshot points from ZooKeeper
 *   HOLD      each holds back new writes, and waits for those in flight
 *   RELEASE   each admits writes again, and reports whether it was still holding them
 *   (flush)
 *   CONFIRM   each confirms that it hasn't restarted, so no power cut came before the flush
 * </pre>
 *
 * <p>If every primary was still holding writes at RELEASE, there was an instant at which all held
 * them. The partition maps are then read again. A new primary changes its partition's state before
 * it serves, so unchanged primaries prove that no other server accepted writes. This needs no lease
 * and no clock.
 *
 * <p>See docs/decisions/0012-snapshots.md.
 */
final class SnapshotBarrier {

  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(3);

  private final LineageAccess lineages;
  private final PeerRpc rpc;
  private final Map<VolumeId, Primaries> primaries = new HashMap<>();
  private final Map<ServerId, Map<UUID, Long>> numbers = new HashMap<>();

  /**
   * Must be created before the lineages are changed in ZooKeeper, so that any later primary reads
   * the change.
   */
  SnapshotBarrier(Set<VolumeId> ids, LineageAccess lineages, PeerRpc rpc) {
    this.lineages = lineages;
    this.rpc = rpc;
    all(ids, lineages::freshMap).forEach((id, map) -> primaries.put(id, new Primaries(map)));
  }

  /** Makes all primaries load the lineages as they were written. */
  void announce(List<Lineage> written) {
    for (Lineage lineage : written) {
      Primaries its = primaries.get(lineage.id());
      if (its == null) {
        throw new RetryableSnapshotException("a volume was replaced meanwhile");
      }
      for (ServerId server : its.servers()) {
        numbers
            .computeIfAbsent(server, first -> new HashMap<>())
            .put(lineage.id().value(), lineage.number());
      }
    }
    require(
        ask(SnapshotBarrierHandler.LEARN, SnapshotBarrierHandler.Numbers::new),
        "can't read the change in ZooKeeper");
  }

  /**
   * Makes the cut that was announced, and makes it durable.
   *
   * @param limit how long writes may be held
   */
  void make(Duration limit) {
    var held =
        ask(
            SnapshotBarrierHandler.HOLD,
            its -> new SnapshotBarrierHandler.Hold(its, limit.toMillis()));
    Map<ServerId, CompletableFuture<Boolean>> released;
    try {
      require(held, "has just taken partitions over");
    } finally {
      released = ask(SnapshotBarrierHandler.RELEASE, SnapshotBarrierHandler.Numbers::new);
    }
    require(released, "didn't hear within " + limit.toMillis() + " ms that all writes had ended");
    requireOfMaps(Primaries::stayedUntil, "partitions are changing their servers");
    flush();
    require(
        ask(SnapshotBarrierHandler.CONFIRM, SnapshotBarrierHandler.Numbers::new),
        "was started again meanwhile");
    // An added disk can lose power while its server keeps running.
    requireOfMaps(Primaries::keptWritesUntil, "a disk may have lost writes before the flush");
  }

  /** Throws unless the lineage's primaries answer and can flush, as a cut needs. */
  void probe(Lineage lineage) {
    announce(List.of(lineage));
    flush();
  }

  private void flush() {
    for (IoStatus flushed : all(primaries.keySet(), lineages::flush).values()) {
      if (flushed != IoStatus.OK) {
        throw new RetryableSnapshotException("the flush has ended with " + flushed);
      }
    }
  }

  private void requireOfMaps(BiPredicate<Primaries, PartitionMap> condition, String otherwise) {
    Map<VolumeId, PartitionMap> maps = all(primaries.keySet(), lineages::freshMap);
    primaries.forEach(
        (id, its) -> {
          if (!condition.test(its, Objects.requireNonNull(maps.get(id)))) {
            throw new RetryableSnapshotException(otherwise);
          }
        });
  }

  private <Q> Map<ServerId, CompletableFuture<Boolean>> ask(
      Topic<Q, Boolean> topic, Function<Map<UUID, Long>, Q> question) {
    Map<ServerId, CompletableFuture<Boolean>> answers = new HashMap<>();
    numbers.forEach(
        (server, its) ->
            answers.put(server, rpc.ask(server, topic, question.apply(its), ANSWER_TIMEOUT)));
    return answers;
  }

  private static void require(Map<ServerId, CompletableFuture<Boolean>> answers, String otherwise) {
    answers.forEach(
        (server, answer) -> {
          if (!RetryableSnapshotException.await(answer)) {
            throw new RetryableSnapshotException(server + " " + otherwise);
          }
        });
  }

  /** Runs the calls in parallel. */
  private static <T> Map<VolumeId, T> all(
      Set<VolumeId> ids, Function<VolumeId, CompletableFuture<T>> work) {
    Map<VolumeId, CompletableFuture<T>> begun =
        ids.stream().collect(Collectors.toMap(id -> id, work));
    Map<VolumeId, T> results = new HashMap<>();
    begun.forEach((id, future) -> results.put(id, RetryableSnapshotException.await(future)));
    return results;
  }
}
