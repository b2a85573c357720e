package io.sandrift.volume.lineage;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * Decides which obsolete branches of a volume's snapshot tree can be merged (<em>folded</em>) into
 * their parents, and computes the resulting tree, the {@link Lineage}. A branch is a volume's
 * linear history since it was created, cloned or rolled back. A point is a snapshot on a branch,
 * and a layer holds the blocks that changed between two points. No I/O.
 *
 * <p>Each rollback and each clone adds a branch, which stays after its volume and its snapshots are
 * gone, because later branches read through it. Such a branch can be folded into its parent if
 * exactly the same volumes and snapshots read both:
 *
 * <pre>
 *   A ── p ── B ── q ── C        becomes        A ── p ── C
 * </pre>
 *
 * <p>Here neither A nor B is the current state of a volume, p and q are deleted (nameless)
 * snapshots, q is B's only point, and p is A's last point and the origin of nothing but B. Each
 * store moves B's layers to A on its own. B may be removed from the lineage only when all stores
 * have done so.
 *
 * <p>See docs/decisions/0012-snapshots.md.
 */
public final class FoldRules {

  /** How many foldable branches are kept, in case a data directory is restored from a backup. */
  private static final int KEPT_FOR_RESTORES = 16;

  /**
   * A branch that lived for less than this time is unlikely to be in any backup of a data
   * directory.
   */
  private static final Duration SHORT_LIFE = Duration.ofHours(1);

  private FoldRules() {}

  /** The numbers of the branches that can be folded. */
  public static Set<Long> foldable(Lineage lineage) {
    Map<Long, Long> children =
        lineage.branches().stream()
            .collect(Collectors.groupingBy(Branch::origin, Collectors.counting()));
    Map<Long, List<SnapshotPoint>> points =
        lineage.points().stream().collect(Collectors.groupingBy(SnapshotPoint::branch));
    Set<Long> deadEnds = new HashSet<>();
    Set<Long> foldable = new HashSet<>();
    // By number, so an origin is judged before the branches that begin from it.
    for (Branch branch : lineage.branches()) {
      List<SnapshotPoint> own = points.getOrDefault(branch.number(), List.of());
      if (branch.volume() != null || own.isEmpty()) {
        continue;
      }
      SnapshotPoint last = own.get(own.size() - 1);
      if (last.state() == SnapshotPoint.State.NAMELESS) {
        if (own.size() == 1 && deadEnds.contains(branch.origin())) {
          foldable.add(branch.number());
        }
        if (children.getOrDefault(last.number(), 0L) == 1) {
          deadEnds.add(last.number());
        }
      }
    }
    return foldable;
  }

  /**
   * As {@link #foldable}, but keeps the latest branches that have lived for a while. If all disks
   * are lost, a backup of a data directory takes their place, and that has layers in the branches
   * of its time.
   */
  public static Set<Long> foldableNow(Lineage lineage, Instant now) {
    Set<Long> foldable = new HashSet<>(foldable(lineage));
    // A branch's number is at least the second in which it began.
    long recent = now.minus(SHORT_LIFE).getEpochSecond();
    foldable.stream()
        .filter(branch -> branch < recent)
        .sorted(Comparator.reverseOrder())
        .limit(KEPT_FOR_RESTORES)
        .toList()
        .forEach(foldable::remove);
    return foldable;
  }

  /**
   * @param emptied branches of which no store has a layer; those that aren't foldable stay
   */
  public static Lineage fold(Lineage lineage, Set<Long> emptied) {
    Set<Long> folded = new HashSet<>(foldable(lineage));
    folded.retainAll(emptied);
    Map<Long, Long> originOfBranch = new HashMap<>();
    lineage.branches().forEach(branch -> originOfBranch.put(branch.number(), branch.origin()));
    Map<Long, Long> replacements = new HashMap<>();
    for (SnapshotPoint point : lineage.points()) {
      if (folded.contains(point.branch())) {
        long origin = originOfBranch.getOrDefault(point.branch(), 0L);
        replacements.put(point.number(), replacements.getOrDefault(origin, origin));
      }
    }
    return new Lineage(
        lineage.id(),
        lineage.version(),
        lineage.number(),
        lineage.made(),
        lineage.branches().stream()
            .filter(branch -> !folded.contains(branch.number()))
            .map(
                branch ->
                    new Branch(
                        branch.number(),
                        replacements.getOrDefault(branch.origin(), branch.origin()),
                        branch.volume()))
            .toList(),
        lineage.points().stream().filter(point -> !folded.contains(point.branch())).toList());
  }

  /**
   * Returns a test of whether a branch, given by its number, is no longer in the lineage and may
   * have been folded. Its layers in an old store are then needed, but no longer read. A branch that
   * was simply deleted from the same place looks alike.
   */
  public static LongPredicate mayHaveBeenFolded(Lineage lineage) {
    Set<Long> present = lineage.branches().stream().map(Branch::number).collect(Collectors.toSet());
    Set<Long> nameless =
        lineage.points().stream()
            .filter(point -> point.state() == SnapshotPoint.State.NAMELESS)
            .map(SnapshotPoint::number)
            .collect(Collectors.toSet());
    List<Branch> heirs =
        lineage.branches().stream().filter(branch -> nameless.contains(branch.origin())).toList();
    return number ->
        !present.contains(number)
            && heirs.stream().anyMatch(heir -> heir.origin() < number && number < heir.number());
  }

  /** Whether a new branch from that point would be too deep now, but not after folding. */
  public static boolean isNeededFor(Lineage lineage, long point) {
    return isAtLimit(lineage, point) && !isAtLimit(fold(lineage, foldable(lineage)), point);
  }

  private static boolean isAtLimit(Lineage lineage, long point) {
    View view = lineage.views().get(point);
    return view != null && view.depth() >= View.MAX_DEPTH;
  }
}
