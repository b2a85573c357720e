package io.sandrift.volume.backup.retention;

import io.sandrift.volume.backup.format.Root;
import io.sandrift.volume.schedule.Interval;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Makes a backup in each period, and keeps one for each of the latest periods that have any.
 *
 * @param keep how many periods
 */
public record RetentionRule(Interval every, int keep) {

  public static final int MOST_KEPT = 1000;

  public RetentionRule {
    if (keep < 1 || keep > MOST_KEPT) {
      throw new IllegalArgumentException(
          "a schedule keeps 1 to " + MOST_KEPT + " backups, not " + keep);
    }
  }

  /** When the backup after the one of that moment is due. */
  public Instant dueAfter(Instant taken) {
    return every.periodOf(taken).plus(every.length());
  }

  /**
   * Returns the backups of one volume that no rule keeps. Backups that a user made never expire,
   * nor does the newest good one. Without a rule, nothing expires.
   *
   * @param now later backups were made by a clock that was ahead; they stay, and displace none
   */
  public static List<Root> expired(
      Collection<RetentionRule> rules, List<Root> all, Predicate<Root> isDamaged, Instant now) {
    List<Root> backups = all.stream().filter(backup -> !backup.taken().isAfter(now)).toList();
    List<Root> good = backups.stream().filter(isDamaged.negate()).sorted(Root.BY_AGE).toList();
    if (rules.isEmpty() || good.isEmpty()) {
      return List.of();
    }
    Set<Root> kept = new HashSet<>(Set.of(good.get(good.size() - 1)));
    // A damaged backup never displaces a good one, but stays as long as a good one would.
    for (List<Root> candidates : List.of(good, backups)) {
      rules.forEach(rule -> kept.addAll(rule.kept(candidates)));
    }
    return backups.stream().filter(backup -> backup.scheduled() && !kept.contains(backup)).toList();
  }

  private List<Root> kept(List<Root> backups) {
    TreeMap<Instant, Root> firstOfPeriod = new TreeMap<>();
    backups.stream()
        .filter(Root::scheduled)
        .sorted(Root.BY_AGE)
        .forEach(backup -> firstOfPeriod.putIfAbsent(every.periodOf(backup.taken()), backup));
    return firstOfPeriod.descendingMap().values().stream().limit(keep).toList();
  }
}
