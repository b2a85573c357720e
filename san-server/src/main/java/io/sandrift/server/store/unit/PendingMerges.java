package io.sandrift.server.store.unit;

import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.MergePlan;
import java.io.IOException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the merges of a volume's snapshot layers that garbage collection has begun and that are
 * waiting for a sync. It also tracks the stripe units that are pinned against merging while they
 * are copied between stores. Requests continue meanwhile: a write in place is repeated in the
 * merge's target, and any other change of a grain (64 KiB range) cancels its merge. Safe for all
 * threads. Callers hold the stripe unit's lock, exclusively except for pins.
 */
public final class PendingMerges {

  /** A copy that takes longer from one part to the next counts as abandoned. */
  private static final long PIN_NANOS = TimeUnit.MINUTES.toNanos(2);

  /** Far more than are folded while one copy is on its way. */
  private static final int MAX_REFUSED_BRANCHES = 512;

  private static final class Merge {
    final MergePlan plan;
    boolean isCopied;

    Merge(MergePlan plan) {
      this.plan = plan;
    }
  }

  private record Pin(int count, long since) {
    boolean isOver() {
      return System.nanoTime() - since > PIN_NANOS;
    }
  }

  private final VolumeSlots slots;
  private final Map<Long, Map<Integer, Merge>> byUnit = new ConcurrentHashMap<>();
  private final Map<Long, Pin> pins = new ConcurrentHashMap<>();
  private final NavigableSet<Long> refusedBranches = new ConcurrentSkipListSet<>();

  PendingMerges(VolumeSlots slots) {
    this.slots = slots;
  }

  /** For a grain that was just trimmed. */
  public void begin(long unit, MergePlan plan) {
    byUnit.computeIfAbsent(unit, none -> new HashMap<>()).put(plan.grain(), new Merge(plan));
  }

  /** Makes a grain's copies, unless its merge was called off. */
  public void copy(long unit, long mainExtent, int grain) throws IOException {
    Merge merge = byUnit.getOrDefault(unit, Map.of()).get(grain);
    if (merge != null) {
      copy(merge, mainExtent, BlockMasks.ALL);
    }
  }

  /** Keeps the copies of a range up to date that was just written. */
  void follow(long unit, long mainExtent, int offset, int length) {
    Map<Integer, Merge> merges = byUnit.get(unit);
    if (merges == null) {
      return;
    }
    try {
      for (Merge merge : merges.values()) {
        int blocks = BlockMasks.touched(merge.plan.grain(), offset, length);
        if (merge.isCopied && blocks != 0) {
          copy(merge, mainExtent, blocks);
        }
      }
    } catch (IOException | CompressedSlotException e) {
      cancel(unit); // the write stands; the collector hits the error again, and reports it
    }
  }

  private void copy(Merge merge, long mainExtent, int blocks) throws IOException {
    for (MergePlan.Copy copy : merge.plan.copies()) {
      for (BlockMasks.Run run : BlockMasks.runs(merge.plan.grain(), copy.blocks() & blocks)) {
        slots.copy(mainExtent, copy.from(), copy.to(), run);
      }
    }
    merge.isCopied = true;
  }

  /** Ends a unit's merges, and returns those whose copies are complete. */
  public List<MergePlan> end(long unit) {
    Map<Integer, Merge> merges = byUnit.remove(unit);
    return merges == null
        ? List.of()
        : merges.values().stream()
            .filter(merge -> merge.isCopied)
            .map(merge -> merge.plan)
            .toList();
  }

  public void cancel(long unit) {
    byUnit.remove(unit);
  }

  void cancel(long unit, int grain) {
    Map<Integer, Merge> merges = byUnit.get(unit);
    if (merges != null) {
      merges.remove(grain);
    }
  }

  /** Keeps a unit's layers as they are, for a copy in several steps. */
  public void pin(long unit) {
    cancel(unit);
    pins.compute(
        unit,
        (key, pin) -> new Pin(pin == null || pin.isOver() ? 1 : pin.count + 1, System.nanoTime()));
  }

  public void unpin(long unit) {
    pins.computeIfPresent(
        unit, (key, pin) -> pin.count == 1 ? null : new Pin(pin.count - 1, pin.since));
  }

  public boolean isAnyPinned() {
    return pins.keySet().stream().anyMatch(this::isPinned);
  }

  /**
   * Rejects copies from other stores that contain layers of these branches. Called by one thread.
   */
  public void refuse(Set<Long> branches) {
    for (Iterator<Long> oldest = refusedBranches.iterator();
        refusedBranches.size() > MAX_REFUSED_BRANCHES && oldest.hasNext(); ) {
      if (!branches.contains(oldest.next())) {
        oldest.remove();
      }
    }
    refusedBranches.addAll(branches);
  }

  /** To be asked with the unit pinned, so that whoever refuses a branch later sees the pin. */
  public boolean isRefused(LayerKey layer) {
    return refusedBranches.contains(layer.branch());
  }

  public boolean isPinned(long unit) {
    return pins.computeIfPresent(unit, (key, pin) -> pin.isOver() ? null : pin) != null;
  }
}
