package io.sandrift.server.store.layer;

import io.sandrift.volume.lineage.View;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The existing views of a lineage (its volumes, snapshots and clones), each identified by its index
 * in a list. It tells which views read a layer. For one thread.
 */
public final class LiveViews {

  private final List<View> views;
  private final Map<LayerKey, BitSet> readers = new HashMap<>();
  private final TreeSet<LayerKey> boundaries = new TreeSet<>();

  /** For each branch that has no view of its own, the point that it began from. */
  private final Map<Long, View> originsOfEnded = new HashMap<>();

  public LiveViews(Collection<View> views) {
    this.views = List.copyOf(views);
    for (View view : views) {
      for (View link = view; link != null; link = link.parent()) {
        boundaries.add(new LayerKey(link.branch(), link.branch()));
        boundaries.add(new LayerKey(link.branch(), link.from()));
        boundaries.add(new LayerKey(link.branch(), link.to()));
        View origin = link.parent();
        if (origin != null) {
          originsOfEnded.put(link.branch(), origin);
        }
      }
    }
    views.forEach(view -> originsOfEnded.remove(view.branch()));
  }

  int count() {
    return views.size();
  }

  /** The views that include a layer; not to be changed. */
  BitSet readersOf(LayerKey layer) {
    return readers.computeIfAbsent(
        layer,
        key -> {
          BitSet including = new BitSet(views.size());
          for (int i = 0; i < views.size(); i++) {
            including.set(i, key.isIn(views.get(i)));
          }
          return including;
        });
  }

  /**
   * The key that a layer with readers would have if the deleted snapshots had never been taken, and
   * the deleted branches never begun. So the branches that {@link
   * io.sandrift.volume.lineage.FoldRules} would fold end up without layers.
   */
  LayerKey lowestKeyFor(LayerKey layer) {
    LayerKey lowest = Objects.requireNonNull(boundaries.floor(layer));
    View origin = originsOfEnded.get(lowest.branch());
    if (origin == null || lowest.number() != lowest.branch()) {
      return lowest;
    }
    LayerKey beneath = new LayerKey(origin.branch(), origin.to() - 1);
    return readersOf(beneath).equals(readersOf(lowest)) ? lowestKeyFor(beneath) : lowest;
  }

  /**
   * The {@link LayerNumberFilter} of the layers that told a view which is gone from the next one of
   * its branch. A unit without such a layer still needs all that it needed.
   *
   * @param number no layer has a higher one
   */
  public long freedSince(LiveViews earlier, long number) {
    NavigableSet<LayerKey> ends = new TreeSet<>(ends());
    long filter = LayerNumberFilter.EMPTY;
    for (LayerKey end : earlier.ends()) {
      LayerKey next = ends.ceiling(end);
      long freed =
          next == null || next.branch() != end.branch()
              ? LayerNumberFilter.ALL
              : LayerNumberFilter.range(end.number(), Math.min(next.number() - 1, number) + 1);
      filter = LayerNumberFilter.union(filter, freed);
    }
    return filter;
  }

  private Set<LayerKey> ends() {
    return views.stream()
        .map(view -> new LayerKey(view.branch(), view.to()))
        .collect(Collectors.toSet());
  }
}
