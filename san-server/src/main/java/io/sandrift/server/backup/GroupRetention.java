package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.retention.RetentionRule;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Applies the retention rules to the volumes of one scheduled job, which is a single volume or a
 * group. A backup of a group is useful only as a whole, so it stays while the rules of any of its
 * volumes keep it. Does no I/O.
 */
final class GroupRetention {

  /** One volume's schedules, and all of its readable backups. */
  record Member(BackupCoverage coverage, List<BackupRoot> backups) {

    /** Whether this volume's part of a backup is known to be damaged. */
    boolean isDamaged(BackupRoot backup) {
      return coverage.status().damageOf(backup.name().id()).hasAny();
    }
  }

  private final List<Member> members;
  private final Set<String> volumes;
  private final Set<BackupName> present;

  GroupRetention(List<Member> members) {
    this.members = members;
    this.volumes =
        members.stream().map(its -> its.coverage().status().volume()).collect(Collectors.toSet());
    this.present =
        members.stream()
            .flatMap(its -> its.backups().stream())
            .map(BackupRoot::name)
            .collect(Collectors.toSet());
  }

  List<Member> members() {
    return members;
  }

  /** The members' backups that have these ids. */
  List<BackupName> named(Set<String> ids) {
    return present.stream().filter(name -> ids.contains(name.id())).toList();
  }

  /** The ids of the backups that no member keeps. */
  Set<String> expired(Instant now) {
    Set<String> ids =
        present.stream().map(BackupName::id).collect(Collectors.toCollection(HashSet::new));
    for (Member member : members) {
      Set<BackupRoot> expired =
          new HashSet<>(
              RetentionRule.expired(
                  member.coverage().rules().toList(),
                  member.backups(),
                  member.coverage()::madeUnder,
                  isUnusable(member),
                  now));
      member.backups().stream()
          .filter(backup -> !expired.contains(backup))
          .forEach(backup -> ids.remove(backup.name().id()));
    }
    return ids;
  }

  /** A backup of which any volume's part is damaged or missing must not displace a good one. */
  Predicate<BackupRoot> isUnusable(Member member) {
    boolean hasComplete = member.backups().stream().anyMatch(this::isComplete);
    return backup ->
        members.stream().anyMatch(its -> its.isDamaged(backup))
            || (hasComplete && !isComplete(backup));
  }

  private boolean isComplete(BackupRoot backup) {
    return backup.group().stream()
        .allMatch(part -> present.contains(part) || !volumes.contains(part.volume()));
  }
}
