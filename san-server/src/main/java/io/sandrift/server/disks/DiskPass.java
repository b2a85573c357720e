package io.sandrift.server.disks;

import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * One pass over the lineages of a disk. It stops between steps, so that a drain of many hours
 * shares its thread with the other disks. Pure.
 */
final class DiskPass {

  /** What a step has left of the work on one lineage. */
  enum Outcome {
    DONE,
    UNFINISHED,
    FAILED
  }

  private final Deque<VolumeId> left;
  private boolean hasFailed;

  DiskPass(List<VolumeId> lineages) {
    left = new ArrayDeque<>(lineages);
  }

  /** Takes steps while there is time, and returns whether the pass has ended. */
  boolean advance(Function<VolumeId, Outcome> step, BooleanSupplier hasTime) {
    while (!left.isEmpty() && hasTime.getAsBoolean()) {
      Outcome outcome = step.apply(left.getFirst());
      hasFailed |= outcome == Outcome.FAILED;
      if (outcome != Outcome.UNFINISHED) {
        left.removeFirst();
      }
    }
    return left.isEmpty();
  }

  /** Whether the work on any lineage has failed. */
  boolean hasFailed() {
    return hasFailed;
  }
}
