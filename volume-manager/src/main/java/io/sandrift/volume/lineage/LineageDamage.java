package io.sandrift.volume.lineage;

import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Records which volumes and snapshots of a lineage (a volume with its snapshots and clones) are
 * marked as damaged, because they may have lost data. Immutable; no I/O.
 *
 * <p>Each volume or snapshot inherits the state of what it was made from, unless a {@link Change}
 * lies between them. So snapshots, clones and rollbacks inherit the damage mark, even if an older
 * release makes them.
 *
 * @param changes the oldest first
 */
public record LineageDamage(List<Change> changes) {
  public static final LineageDamage NONE = new LineageDamage(List.of());

  /** A loss of stored data affects the whole lineage, which descends from its first branch. */
  public static final LineageDamage ALL = new LineageDamage(List.of(new Change(0, 0, true)));

  /** The state of a branch, and of its points with numbers above {@code after}. */
  public record Change(long branch, long after, boolean damaged) {}

  public LineageDamage {
    changes = List.copyOf(changes);
  }

  /** Says why a damaged volume or snapshot isn't used, and how to consent. */
  public static String refusal(Object name) {
    return "'%s' is damaged: it may have lost data. Restore a backup from before the loss, or use it as it is with sandrift's option --accept-loss (acceptLoss in a request)"
        .formatted(name);
  }

  /** Whether the volume is damaged as it is now. */
  public boolean affects(Lineage lineage, VolumeId volume) {
    return !changes.isEmpty()
        && lineage
            .branchOf(volume)
            .filter(branch -> affects(lineage, branch.number(), View.NOW))
            .isPresent();
  }

  public boolean affects(Lineage lineage, SnapshotPoint snapshot) {
    return !changes.isEmpty() && affects(lineage, snapshot.branch(), snapshot.number());
  }

  private boolean affects(Lineage lineage, long branch, long number) {
    Optional<Change> own = deciding(branch, number);
    if (own.isPresent()) {
      return own.get().damaged();
    }
    return lineage.branches().stream()
        .filter(each -> each.number() == branch)
        .findAny()
        .flatMap(each -> lineage.point(each.origin()))
        .filter(origin -> affects(lineage, origin))
        .isPresent();
  }

  /** Sets the state of a volume and of its future snapshots. Its present snapshots keep theirs. */
  LineageDamage with(Lineage lineage, VolumeId volume, boolean isDamaged) {
    if (affects(lineage, volume) == isDamaged) {
      return this;
    }
    Branch branch = lineage.branchOf(volume).orElse(null);
    if (branch == null) {
      return this;
    }
    Set<Change> needed =
        lineage.points().stream()
            .filter(point -> point.branch() == branch.number())
            .flatMap(point -> deciding(point.branch(), point.number()).stream())
            .collect(Collectors.toSet());
    List<Change> next = new ArrayList<>(changes);
    next.removeIf(change -> change.branch() == branch.number() && !needed.contains(change));
    next.add(new Change(branch.number(), lineage.number(), isDamaged));
    return next.stream().anyMatch(Change::damaged) ? new LineageDamage(next) : NONE;
  }

  private Optional<Change> deciding(long branch, long number) {
    return changes.stream()
        .filter(change -> change.branch() == branch && change.after() < number)
        .reduce((earlier, later) -> later);
  }

  /**
   * Returns the same states, expressed so that they are valid both before and after a fold. Forgets
   * the branches that left the lineage earlier.
   */
  LineageDamage preservedAcrossFold(Lineage before, Lineage after) {
    Set<Long> present = before.branches().stream().map(Branch::number).collect(Collectors.toSet());
    List<Change> next = new ArrayList<>(changes);
    next.removeIf(
        change -> change.branch() <= before.number() && !present.contains(change.branch()));
    for (Branch branch : after.branches()) {
      boolean was = affects(before, branch.number(), branch.number());
      if (new LineageDamage(next).affects(after, branch.number(), branch.number()) != was) {
        next.add(0, new Change(branch.number(), 0, was));
      }
    }
    return new LineageDamage(next);
  }
}
