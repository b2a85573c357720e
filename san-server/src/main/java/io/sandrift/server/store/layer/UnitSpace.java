package io.sandrift.server.store.layer;

import java.util.function.IntUnaryOperator;

/**
 * Adds up the disk space of each view (a volume, snapshot or clone) in a family that shares data,
 * one stripe unit at a time. For each view it counts the written blocks that the view reads, and
 * those that no other view reads. Used by one thread.
 */
public final class UnitSpace {

  private final LiveViews views;
  private final long[] readBytes;
  private final long[] ownBytes;
  private long plainBytes;

  public UnitSpace(LiveViews views) {
    this.views = views;
    this.readBytes = new long[views.count()];
    this.ownBytes = new long[views.count()];
  }

  public long readBytes(int view) {
    return readBytes[view] + plainBytes;
  }

  public long ownBytes(int view) {
    return ownBytes[view] + (views.count() == 1 ? plainBytes : 0);
  }

  public void addPlain(long writtenBytes) {
    plainBytes += writtenBytes;
  }

  /**
   * @param writtenInMainExtent gives the blocks of a grain that aren't holes in the unit's main
   *     extent
   */
  public void add(UnitLayers unit, IntUnaryOperator writtenInMainExtent) {
    LayerTree tree = new LayerTree(unit, views);
    long[] readBlocks = new long[tree.nodes.size()];
    int[] written = new int[tree.nodes.size()];
    int[] shown = new int[tree.nodes.size()];
    for (int grain = 0; grain < unit.grains(); grain++) {
      LayerTree.Grain masks = tree.grain(grain);
      int inMainExtent = writtenInMainExtent.applyAsInt(grain);
      for (LayerTree.Node node : tree.nodes) {
        written[node.index] = written(node, grain, inMainExtent);
        int beneath = node.parent == null ? 0 : shown[node.parent.index];
        shown[node.index] = (beneath & ~masks.covered[node.index]) | written[node.index];
        readBlocks[node.index] += Integer.bitCount(shown[node.index]);
        if (node.directReaders.cardinality() == 1) {
          ownBytes[node.directReaders.nextSetBit(0)] +=
              ownBlocks(node, masks, written) * BlockMasks.BYTES;
        }
      }
    }
    for (LayerTree.Node node : tree.nodes) {
      node.directReaders.stream()
          .forEach(view -> readBytes[view] += readBlocks[node.index] * BlockMasks.BYTES);
    }
  }

  private static int written(LayerTree.Node node, int grain, int inMainExtent) {
    int blocks = 0;
    for (Layer layer : node.layers) {
      Patch patch = layer.patch(grain);
      blocks =
          (blocks & ~patch.covered())
              | (patch.held() & (patch.isMainExtent() ? inMainExtent : BlockMasks.ALL));
    }
    return blocks;
  }

  /** How many blocks nobody reads but a node's only direct reader. */
  private static long ownBlocks(LayerTree.Node newest, LayerTree.Grain masks, int[] written) {
    long own = 0;
    int alone = BlockMasks.ALL;
    for (LayerTree.Node node = newest; node != null && alone != 0; node = node.parent) {
      alone &= ~masks.shared[node.index];
      own += Integer.bitCount(written[node.index] & alone);
      alone &= ~masks.covered[node.index];
    }
    return own;
  }
}
