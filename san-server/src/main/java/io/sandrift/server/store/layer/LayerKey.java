package io.sandrift.server.store.layer;

import io.sandrift.volume.lineage.View;

/**
 * Identifies a snapshot layer (the blocks changed between two snapshots) within a stripe unit, by
 * its branch of the snapshot tree and its number. If a volume or snapshot reads two layers, the one
 * with the greater key is the newer.
 */
public record LayerKey(long branch, long number) implements Comparable<LayerKey> {

  /** The data written before the first snapshot. Every view includes this layer. */
  public static final LayerKey BASE = new LayerKey(0, 0);

  public LayerKey {
    if (branch < 0 || number < branch) {
      throw new IllegalArgumentException("branch " + branch + " has no layer " + number);
    }
  }

  public boolean isBase() {
    return number == 0;
  }

  public boolean isIn(View view) {
    return view.includes(branch, number);
  }

  @Override
  public int compareTo(LayerKey other) {
    return branch != other.branch
        ? Long.compare(branch, other.branch)
        : Long.compare(number, other.number);
  }
}
