package io.sandrift.server.store.layer;

import java.util.BitSet;

/**
 * Adds up, unit by unit, what each view reads and what its deletion alone would free. It counts
 * slots as {@link MergePlanner} leaves them: the home, and in each piece one more for every node
 * with data but one. For one thread.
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

  public void addPlain(int unitBytes) {
    plainBytes += unitBytes;
  }

  public void add(UnitLayers unit) {
    LayerTree tree = new LayerTree(unit, views);
    BitSet reading = new BitSet();
    for (int piece = 0; piece < unit.pieces(); piece++) {
      addPiece(tree, tree.piece(piece), reading);
    }
    long unitBytes = (long) unit.pieces() * BlockMasks.PIECE_BYTES;
    reading.stream().forEach(view -> readBytes[view] += unitBytes);
    if (reading.cardinality() == 1) {
      ownBytes[reading.nextSetBit(0)] += unitBytes;
    }
  }

  /**
   * @param reading takes in the views that read data there
   */
  private void addPiece(LayerTree tree, LayerTree.Piece masks, BitSet reading) {
    int[] data = new int[tree.nodes.size()];
    int patches = 0;
    for (LayerTree.Node node : tree.nodes) {
      int beneath = node.parent == null ? 0 : data[node.parent.index];
      data[node.index] = (beneath & ~masks.covered[node.index]) | masks.held[node.index];
      if (data[node.index] != 0) {
        reading.or(node.directReaders);
      }
      patches += masks.needed(node) != 0 ? 1 : 0;
    }
    for (LayerTree.Node node : tree.nodes) {
      if (patches > 1 && node.directReaders.cardinality() == 1) {
        long slots = Math.min(patches - 1, patchesSaved(node, masks));
        ownBytes[node.directReaders.nextSetBit(0)] += slots * BlockMasks.PIECE_BYTES;
      }
    }
  }

  /**
   * How many patches with data are dropped or merged when a node's only direct reader is deleted.
   */
  private static int patchesSaved(LayerTree.Node newest, LayerTree.Piece masks) {
    int saved = 0;
    int alone = BlockMasks.ALL;
    for (LayerTree.Node node = newest; node != null; node = node.parent) {
      alone &= ~masks.shared[node.index];
      int needed = masks.needed(node);
      if (needed != 0 && ((needed & ~alone) == 0 || joinsChildWithData(node, newest, masks))) {
        saved++;
      }
      alone &= ~masks.covered[node.index];
      if (alone == 0 && node.index != newest.index) {
        break;
      }
    }
    return saved;
  }

  /** Whether that reader is the only difference between the node and a child with data. */
  private static boolean joinsChildWithData(
      LayerTree.Node node, LayerTree.Node newest, LayerTree.Piece masks) {
    for (LayerTree.Node child : node.children) {
      if (masks.needed(child) != 0
          && !child.readers.intersects(newest.directReaders)
          && child.readers.cardinality() == node.readers.cardinality() - 1) {
        return true;
      }
    }
    return false;
  }
}
