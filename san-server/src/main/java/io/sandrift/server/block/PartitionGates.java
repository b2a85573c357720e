package io.sandrift.server.block;

import io.sandrift.volume.stripe.StripeLayout;

/**
 * The stage that passes each request through its partition's {@link PartitionGate}, or ends it with
 * MOVED if the partition isn't served here. Every partition of a volume has a gate, wherever its
 * primary is. Thread-safe.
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
    if (!of(request.unit()).enter(request.epoch())) {
      request.end(IoStatus.MOVED);
    } else {
      request.onEnd(this);
      next.submit(request);
    }
  }

  @Override
  public void ended(BlockRequest request, IoStatus status) {
    PartitionGate gate = of(request.unit());
    gate.count(request);
    gate.leave();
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

  private PartitionGate of(long unit) {
    return gates[layout.partitionOf(unit)];
  }
}
