package io.sandrift.volume.lineage;

import org.jspecify.annotations.Nullable;

/**
 * Defines which copy-on-write layers make up the contents of a volume or a snapshot. A store needs
 * nothing else to read or write it.
 *
 * <p>A store keeps a stripe unit's changes in <em>layers</em>; each layer has a branch and a
 * number. A block is read from the newest layer of {@code branch} that has the block and a number
 * below {@code to}. If there is no such layer, the block is read from the parent view, or else it
 * is zeros. A block is written to the layer that it is read from, if that layer belongs to the
 * branch and its number is at least {@code from}. Otherwise it is written to the layer numbered
 * {@code from}.
 *
 * @param from the number of the branch's newest point, or the branch's own number; equal to {@code
 *     to} in the view of a point, which can't be written
 * @param to the point's number, or {@link #NOW}
 * @param parent the view of the point that the branch began from
 */
public record View(long branch, long from, long to, @Nullable View parent) {

  public static final long NOW = Long.MAX_VALUE;

  /** The maximum number of views in a chain of parents. */
  public static final int MAX_DEPTH = 64;

  /** The view of a volume that has no snapshot, and is not a clone. */
  public static final View PLAIN = new View(0, 0, NOW, null);

  public View {
    if (branch < 0 || from < branch || to < from || (parent != null && parent.to > branch)) {
      throw new IllegalArgumentException(
          "no view of branch " + branch + " goes from " + from + " to " + to);
    }
  }

  public boolean isWritable() {
    return to == NOW;
  }

  /** Whether this view shows a layer's blocks, except where a newer layer covers them. */
  public boolean includes(long layerBranch, long layerNumber) {
    return layerBranch == branch
        ? layerNumber < to
        : parent != null && parent.includes(layerBranch, layerNumber);
  }

  public int depth() {
    return parent == null ? 1 : 1 + parent.depth();
  }
}
