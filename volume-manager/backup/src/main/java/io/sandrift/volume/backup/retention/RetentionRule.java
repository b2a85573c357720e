package io.sandrift.volume.backup.retention;

import io.sandrift.load.json.Json;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.schedule.Interval;
import io.sandrift.volume.schedule.TimeOfDay;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A rule of a backup schedule, such as "daily, keep 7". One backup is due in each period, and the
 * first backup of each of the latest periods that have any is kept.
 *
 * @param keep how many periods
 * @param start when the periods begin; null in stored rules means midnight UTC
 */
public record RetentionRule(Interval every, int keep, TimeOfDay start) {

  public static final int MAX_KEPT = 1000;

  public RetentionRule {
    start = Objects.requireNonNullElse(start, TimeOfDay.MIDNIGHT_UTC);
    if (keep < 1 || keep > MAX_KEPT) {
      throw new IllegalArgumentException(
          "a schedule keeps 1 to " + MAX_KEPT + " backups, not " + keep);
    }
  }

  /** When the backup after the one of that moment is due. */
  public Instant dueAfter(Instant taken) {
    return start.periodOf(every, taken).end();
  }

  /** The rules under which a backup was made; empty if it doesn't say. */
  public static Optional<List<RetentionRule>> of(BackupRoot backup) {
    return Optional.ofNullable(backup.descent())
        .map(its -> List.of(Json.MAPPER.convertValue(its.rules(), RetentionRule[].class)));
  }

  /**
   * Returns the backups of one volume that no rule keeps. Backups that a user made never expire,
   * nor does the newest good one. Without a rule, nothing expires. While the newest follows a loss
   * of data, none from before that loss expires.
   *
   * @param madeUnder a backup's own rules, which keep it after they were replaced
   * @param now later backups were made by a clock that was ahead; they stay, and displace none
   */
  public static List<BackupRoot> expired(
      Collection<RetentionRule> rules,
      List<BackupRoot> all,
      Function<BackupRoot, List<RetentionRule>> madeUnder,
      Predicate<BackupRoot> isDamaged,
      Instant now) {
    String loss = all.stream().max(BackupRoot.BY_DESCENT).map(BackupRoot::beforeLoss).orElse("");
    List<BackupRoot> backups =
        all.stream()
            .filter(backup -> !backup.taken().isAfter(now))
            .filter(backup -> loss.isEmpty() || backup.beforeLoss().equals(loss))
            .toList();
    List<BackupRoot> good = backups.stream().filter(isDamaged.negate()).toList();
    if (rules.isEmpty() || good.isEmpty()) {
      return List.of();
    }
    Set<BackupRoot> kept = new HashSet<>(Set.of(Collections.max(good, BackupRoot.BY_DESCENT)));
    // A damaged backup never displaces a good one, but stays as long as a good one would.
    for (List<BackupRoot> candidates : List.of(good, backups)) {
      rules.forEach(rule -> kept.addAll(rule.kept(candidates)));
      Map<RetentionRule, List<BackupRoot>> replaced = new HashMap<>();
      for (BackupRoot backup : candidates) {
        madeUnder.apply(backup).stream()
            .filter(rule -> !rules.contains(rule))
            .forEach(rule -> replaced.computeIfAbsent(rule, none -> new ArrayList<>()).add(backup));
      }
      replaced.forEach((rule, its) -> kept.addAll(rule.stillKept(its, now)));
    }
    return backups.stream().filter(backup -> backup.scheduled() && !kept.contains(backup)).toList();
  }

  /** What a replaced rule would keep, had it continued to make a backup in each period. */
  private List<BackupRoot> stillKept(List<BackupRoot> backups, Instant now) {
    List<BackupRoot> newestFirst = kept(backups);
    long missed =
        newestFirst.isEmpty()
            ? 0
            : Duration.between(newestFirst.get(0).taken(), now).dividedBy(every.length());
    return newestFirst.stream().limit(Math.max(0, keep - missed)).toList();
  }

  private List<BackupRoot> kept(List<BackupRoot> backups) {
    TreeMap<Instant, BackupRoot> firstOfPeriod = new TreeMap<>();
    backups.stream()
        .filter(BackupRoot::scheduled)
        .sorted(BackupRoot.BY_DESCENT)
        .forEach(
            backup ->
                firstOfPeriod.putIfAbsent(start.periodOf(every, backup.taken()).begin(), backup));
    return firstOfPeriod.descendingMap().values().stream().limit(keep).toList();
  }
}
