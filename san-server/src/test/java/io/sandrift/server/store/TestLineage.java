package io.sandrift.server.store;

import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Branch;
import io.sandrift.volume.lineage.FoldRules;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.lineage.View;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The views of a lineage, by their numbers, without a catalog. The first volume is view 0. */
public final class TestLineage {

  private static final VolumeId ANY = VolumeId.random();

  /** The parents of volumes, and the views of snapshots. */
  private final Map<Long, View> live = new TreeMap<>(Map.of(0L, View.PLAIN));

  private long number;

  public long number() {
    return number;
  }

  /** Leaves numbers out, as the seconds between real snapshots do. */
  void skip(long numbers) {
    number += numbers;
  }

  public long snapshot(long volume) {
    number++;
    live.put(number, new View(volume, number, number, live.get(volume).parent()));
    return number;
  }

  public long cloneOf(long snapshot) {
    number++;
    live.put(number, new View(number, number, View.NOW, live.get(snapshot)));
    return number;
  }

  public void delete(long view) {
    live.remove(view);
  }

  /** The lineage as a catalog would have it: only what the live views rest on. */
  Lineage catalog() {
    Map<Long, Branch> branches = new TreeMap<>();
    Map<Long, SnapshotPoint> points = new TreeMap<>();
    for (View view : live.values()) {
      for (View link = view; link != null; link = link.parent()) {
        long origin = link.parent() == null ? 0 : link.parent().to();
        branches.put(
            link.branch(),
            new Branch(link.branch(), origin, live.containsKey(link.branch()) ? ANY : null));
        if (!link.isWritable()) {
          SnapshotPoint.State state =
              live.containsKey(link.to())
                  ? SnapshotPoint.State.READY
                  : SnapshotPoint.State.NAMELESS;
          points.put(
              link.to(),
              new SnapshotPoint(
                  link.to(), link.branch(), ANY, "", Instant.EPOCH, 0, state, false, "", 0));
        }
      }
    }
    return new Lineage(
        ANY, 0, number, List.copyOf(branches.values()), List.copyOf(points.values()));
  }

  /** Takes branches out by the catalog's rules. */
  void fold(Set<Long> branches) {
    live.putAll(FoldRules.fold(catalog(), branches).views());
  }

  public View view(long of) {
    View view = live.get(of);
    if (!view.isWritable()) {
      return view;
    }
    long from = of;
    for (View other : live.values()) {
      for (View link = other; link != null; link = link.parent()) {
        from = link.branch() == of ? Math.max(from, link.from()) : from;
      }
    }
    return new View(of, from, View.NOW, view.parent());
  }

  public Map<Long, View> views() {
    Map<Long, View> views = new TreeMap<>();
    live.keySet().forEach(of -> views.put(of, view(of)));
    return views;
  }

  List<Long> volumes() {
    return live.keySet().stream().filter(of -> live.get(of).isWritable()).toList();
  }

  List<Long> snapshots() {
    return live.keySet().stream().filter(of -> !live.get(of).isWritable()).toList();
  }
}
