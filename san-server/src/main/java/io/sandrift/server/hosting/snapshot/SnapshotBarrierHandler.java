package io.sandrift.server.hosting.snapshot;

import io.sandrift.load.task.Worker;
import io.sandrift.server.block.SnapshotGate;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineage;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Carries out a primary's part of taking a snapshot. On the requests of the coordinating server, it
 * loads the volume's changed snapshot tree (its lineage) from ZooKeeper, holds back new writes, and
 * releases them. See {@link SnapshotBarrier} for the protocol. Never blocks.
 */
final class SnapshotBarrierHandler {

  /** Makes a server load lineages, at least up to those numbers. */
  static final Topic<Numbers, Boolean> LEARN =
      Topic.json("lineage.learn", Numbers.class, Boolean.class);

  static final Topic<Hold, Boolean> HOLD = Topic.json("cut.hold", Hold.class, Boolean.class);
  static final Topic<Numbers, Boolean> RELEASE =
      Topic.json("cut.release", Numbers.class, Boolean.class);
  static final Topic<Numbers, Boolean> CONFIRM =
      Topic.json("cut.confirm", Numbers.class, Boolean.class);

  /** The longest that one attempt holds writes, whatever the coordinator asks for. */
  static final Duration LONGEST = Duration.ofSeconds(1);

  /**
   * @param numbers by lineage
   */
  record Numbers(Map<UUID, Long> numbers) {}

  /**
   * @param millis the time after which the server releases the writes by itself
   */
  record Hold(Map<UUID, Long> numbers, long millis) {}

  private final LineageAccess lineages;
  private final Worker timer;

  SnapshotBarrierHandler(LineageAccess lineages, Worker timer) {
    this.lineages = lineages;
    this.timer = timer;
  }

  /** Starts answering. Each answer says whether the step was done. */
  void serve(PeerRpc rpc) {
    rpc.serve(LEARN, (from, asked) -> each(asked.numbers(), SnapshotBarrierHandler::learn));
    rpc.serve(
        HOLD,
        (from, hold) -> each(hold.numbers(), (gate, number) -> hold(gate, number, hold.millis())));
    rpc.serve(
        RELEASE,
        (from, asked) ->
            each(
                asked.numbers(),
                (gate, number) -> CompletableFuture.completedFuture(gate.release(number))));
    rpc.serve(
        CONFIRM,
        (from, asked) ->
            each(
                asked.numbers(),
                (gate, number) -> CompletableFuture.completedFuture(gate.hasHeld(number))));
  }

  private static CompletableFuture<Boolean> learn(SnapshotGate gate, long number) {
    Lineage known = gate.lineage();
    return (known.number() < number ? gate.refresh() : gate.follow(known))
        .thenApply(learnt -> gate.lineage().number() >= number);
  }

  private CompletableFuture<Boolean> hold(SnapshotGate gate, long number, long millis) {
    CompletableFuture<Boolean> held = gate.hold(number);
    Duration limit = Duration.ofMillis(Math.min(millis, LONGEST.toMillis()));
    if (timer.after(limit, () -> gate.release(number)).isCancelled()) {
      gate.release(number);
    }
    return held;
  }

  private CompletableFuture<Boolean> each(
      Map<UUID, Long> numbers, BiFunction<SnapshotGate, Long, CompletableFuture<Boolean>> step) {
    CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
    for (Map.Entry<UUID, Long> one : numbers.entrySet()) {
      all =
          all.thenCombine(
              step.apply(lineages.gate(new VolumeId(one.getKey())), one.getValue()),
              Boolean::logicalAnd);
    }
    return all;
  }
}
