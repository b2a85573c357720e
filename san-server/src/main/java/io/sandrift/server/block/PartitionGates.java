package io.sandrift.server.block;

import io.sandrift.volume.stripe.StripeLayout;

/**
 * The stage at which a request enters its partition, or learns that the partition has moved. Every
 * partition of a volume has a gate, wherever its primary is. Safe for all threads.
 */
final class PartitionGates implements Stage, EndListener {

  private final StripeLayout layout;
  private final PartitionGate[] gates;
  private final Stage next;

  /**
   * @param version of the map that this server begins with
   */
  PartitionGates(StripeLayout layout, int version, Stage next) {
    this.layout = layout;
    this.gates = new PartitionGate[layout.partitions()];
    for (int i = 0; i < gates.length; i++) {
      gates[i] = new PartitionGate(version);
    }
    this.next = next;
  }

  int count() {
    return gates.length;
  }

  PartitionGate get(int partition) {
    return gates[partition];
  }

  @Override
  public void submit(BlockRequest request) {
    if (!request.operation().concernsBytes()) {
      toAll(request);
      return;
    }
    PartitionGate first = of(request.unit());
    if (!first.enter(request.epoch())) {
      request.end(IoStatus.MOVED);
    } else if (enterTheRest(request)) {
      request.onEnd(this);
      next.submit(request);
    }
  }

  @Override
  public void ended(BlockRequest request, IoStatus status) {
    PartitionGate first = of(request.unit());
    first.count(request);
    first.leave();
    leaveTheRest(request, partitions(request));
    request.end(status);
  }

  /**
   * Admits a request for all local partitions, if all that the sender's map places here are still
   * here. {@link RangeRequestRetry} explains why.
   */
  private void toAll(BlockRequest request) {
    for (PartitionGate gate : gates) {
      if (!gate.passes(request.epoch())) {
        request.end(IoStatus.MOVED);
        return;
      }
    }
    next.submit(request);
  }

  /**
   * An atomic request may extend into further units, and must pass their partitions' gates too. If
   * those partitions aren't all here, no server can execute it.
   */
  private boolean enterTheRest(BlockRequest request) {
    int partitions = partitions(request);
    for (int i = 1; i < partitions; i++) {
      PartitionGate gate = of(request.unit() + i);
      if (!gate.enter(gate.epoch())) {
        of(request.unit()).leave();
        leaveTheRest(request, i);
        request.end(IoStatus.SPLIT);
        return false;
      }
    }
    return true;
  }

  /** How many partitions a request reaches into; neighbouring units are in different ones. */
  private int partitions(BlockRequest request) {
    if (!request.operation().mayCrossUnits()) {
      return 1;
    }
    long units = 1 + (request.offset() + request.length() - 1L) / layout.unitBytes();
    return (int) Math.min(units, gates.length);
  }

  /**
   * @param partitions that it has entered, the first included
   */
  private void leaveTheRest(BlockRequest request, int partitions) {
    for (int i = 1; i < partitions; i++) {
      of(request.unit() + i).leave();
    }
  }

  private PartitionGate of(long unit) {
    return gates[layout.partitionOf(unit)];
  }
}
