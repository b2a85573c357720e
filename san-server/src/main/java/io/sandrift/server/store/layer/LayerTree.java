package io.sandrift.server.store.layer;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Arranges a stripe unit's copy-on-write snapshot layers in a tree, to find out which blocks each
 * existing view (a volume, snapshot or clone) reads. Layers that the same views read form one node,
 * and layers that no view reads are left out. A view reads from its newest node towards the root.
 * So one walk of the tree finds the blocks that each view reads, however many views there are.
 */
final class LayerTree {

  /** Layers that could be merged into one. */
  static final class Node {
    final int index;
    final @Nullable Node parent;
    final BitSet readers;

    /** The readers that have no newer node. */
    final BitSet directReaders;

    final List<Node> children = new ArrayList<>(1);

    /** Oldest first. */
    final List<Layer> layers = new ArrayList<>(1);

    private Node(int index, @Nullable Node parent, BitSet readers) {
      this.index = index;
      this.parent = parent;
      this.readers = readers;
      this.directReaders = (BitSet) readers.clone();
    }
  }

  /** Masks of one grain's blocks, each by the index of a node. */
  final class Grain {
    final int[] held = new int[nodes.size()];
    final int[] covered = new int[nodes.size()];

    /** The blocks that at least one view finds in no newer node. */
    final int[] reached = new int[nodes.size()];

    /** The same for two views or more. */
    final int[] shared = new int[nodes.size()];

    private Grain(int grain) {
      for (int i = nodes.size() - 1; i >= 0; i--) {
        Node node = nodes.get(i);
        for (Layer layer : node.layers) {
          Patch patch = layer.patch(grain);
          held[i] = (held[i] & ~patch.covered()) | patch.held();
          covered[i] |= patch.covered();
        }
        int direct = node.directReaders.cardinality();
        reach(i, direct > 0 ? BlockMasks.ALL : 0, direct > 1 ? BlockMasks.ALL : 0);
        if (node.parent != null) {
          reach(node.parent.index, reached[i] & ~covered[i], shared[i] & ~covered[i]);
        }
      }
    }

    private void reach(int node, int bySome, int bySeveral) {
      shared[node] |= bySeveral | (reached[node] & bySome);
      reached[node] |= bySome;
    }

    /** The node's blocks of data that some view reads. */
    int needed(Node node) {
      return held[node.index] & reached[node.index];
    }
  }

  /** Parents before their children. */
  final List<Node> nodes = new ArrayList<>();

  LayerTree(UnitLayers unit, LiveViews views) {
    for (Layer layer : unit.layers()) {
      BitSet readers = views.readersOf(layer.key());
      if (!readers.isEmpty()) {
        nodeOf(readers).layers.add(layer);
      }
    }
  }

  private Node nodeOf(BitSet readers) {
    Node parent = null;
    for (int i = nodes.size() - 1; i >= 0 && parent == null; i--) {
      parent = nodes.get(i).readers.intersects(readers) ? nodes.get(i) : null;
    }
    if (parent != null && parent.readers.equals(readers)) {
      return parent;
    }
    Node node = new Node(nodes.size(), parent, readers);
    nodes.add(node);
    if (parent != null) {
      parent.children.add(node);
      parent.directReaders.andNot(readers);
    }
    return node;
  }

  Grain grain(int grain) {
    return new Grain(grain);
  }
}
