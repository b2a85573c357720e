package io.sandrift.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sandrift.volume.backup.retention.RetentionRule;
import io.sandrift.volume.catalog.LabelSelector;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.schedule.Interval;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A schedule for periodic backups of selected volumes to one target, with its retention rules.
 *
 * @param selector a volume's id, a service class or a label selector
 * @param verifyEvery null unless a user has chosen an interval; see {@link #verification}
 * @param bytesPerSecond the limit for each job; 0 for none
 * @param prunes whether earlier backups lose the rules under which they were made
 * @param skipsVerification whether a user has turned verification off
 */
public record BackupSchedule(
    String target,
    Scope scope,
    String selector,
    List<RetentionRule> rules,
    @Nullable Interval verifyEvery,
    long bytesPerSecond,
    Instant since,
    boolean prunes,
    boolean skipsVerification) {

  private static final int MAX_RULES = 8;
  private static final Interval DEFAULT_VERIFY_EVERY = Interval.parse("1w");

  /** What the selector names. */
  public enum Scope {
    VOLUME,
    CLASS,
    LABEL
  }

  public BackupSchedule {
    rules = List.copyOf(rules);
    long intervals = rules.stream().map(RetentionRule::every).distinct().count();
    if (intervals < Math.max(1, rules.size()) || intervals > MAX_RULES) {
      throw new IllegalArgumentException(
          "a schedule has 1 to " + MAX_RULES + " intervals, each once");
    }
  }

  /** The same for all schedules of the same volumes and target. */
  public String id() {
    return target
        + "-"
        + UUID.nameUUIDFromBytes((scope + selector).getBytes(UTF_8)).toString().substring(24);
  }

  /** How often the backups are verified; empty for never. */
  public Optional<Interval> verification() {
    return skipsVerification
        ? Optional.empty()
        : Optional.of(Objects.requireNonNullElse(verifyEvery, DEFAULT_VERIFY_EVERY));
  }

  /**
   * A schedule keeps its start while its rules stay the same, unless it is to prune from now. It
   * keeps its verification unless the user has chosen another.
   */
  public BackupSchedule replacing(BackupSchedule old) {
    boolean startsAnew = prunes || !Set.copyOf(rules).equals(Set.copyOf(old.rules));
    BackupSchedule verified = verifyEvery != null || skipsVerification ? this : old;
    return new BackupSchedule(
        target,
        scope,
        selector,
        rules,
        verified.verifyEvery,
        bytesPerSecond,
        startsAnew ? since : old.since,
        prunes,
        verified.skipsVerification);
  }

  boolean covers(Volume volume) {
    return switch (scope) {
      case VOLUME -> volume.id().toString().equals(selector);
      case CLASS -> volume.fixed().serviceClass().equals(selector);
      case LABEL -> LabelSelector.parse(selector).matches(volume.labels());
    };
  }
}
