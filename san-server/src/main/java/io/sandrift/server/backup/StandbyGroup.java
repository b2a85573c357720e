package io.sandrift.server.backup;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Chooses a common point in time for a group of standby volumes (disaster recovery copies that are
 * updated from backups) whose source volumes were backed up together. Each standby applies its
 * backups at its own pace, and keeps a snapshot of the last backup that the group has in common.
 * When a standby is promoted to an ordinary volume, it is rolled back to that snapshot, so that the
 * group's volumes are consistent with each other. Does no I/O.
 *
 * @param own the standby from whose point of view the choice is made
 * @param partners the other standbys of its group
 */
record StandbyGroup(Standby own, List<Standby> partners) {

  /**
   * After the primary site is lost, a standby can get three newer backups: one that it has applied,
   * one in progress, and one still at the target. More show that the site is still running, and
   * that one volume was promoted on its own.
   */
  private static final int MAX_AFTER_AGREED = 3;

  static StandbyGroup of(Standby own, Stream<Standby> all) {
    return new StandbyGroup(
        own,
        all.filter(its -> its.target().equals(own.target()) && !its.source().equals(own.source()))
            .filter(its -> own.wasBackedUpWith(its) || its.wasBackedUpWith(own))
            .toList());
  }

  /** Those that a promotion waits for, once their target has answered. */
  Stream<Standby> catchingUp() {
    return Stream.concat(
        Stream.of(own),
        partners.stream().filter(its -> its.failure() == null || its.wasUnreadable()));
  }

  /** The agreed backup, or else the newest of those that most partners have. */
  Optional<Standby.Applied> promotionBackup() {
    return own.held(own.agreed()).or(this::common);
  }

  private Optional<Standby.Applied> common() {
    return own.held()
        .max(Comparator.comparingLong(this::holders).thenComparing(Standby.Applied::sequence));
  }

  /** A partner that has left the group must not hold it back at an old backup. */
  private long holders(Standby.Applied backup) {
    return partners.stream()
        .filter(own::wasBackedUpWith)
        .filter(its -> its.held(backup.backup()).isPresent())
        .count();
  }

  /**
   * The standby without the earlier backups that can't become the group's common backup.
   *
   * @param arriving the backups that jobs are applying
   */
  Standby pruned(Set<String> arriving) {
    if (own.promoting()
        || (own.held(own.agreed()).isPresent() && own.earlier().size() <= MAX_AFTER_AGREED)) {
      return own;
    }
    long common =
        common().filter(its -> holders(its) > 0).map(Standby.Applied::sequence).orElse(0L);
    return own.keeping(
        own.earlier().stream()
            .filter(its -> its.sequence() >= common)
            .filter(its -> holders(its) > 0 || arriving.contains(its.backup()))
            .toList());
  }

  /**
   * Why a promotion would open data that don't fit those of its group. A partner that the backup
   * doesn't include, such as the standby of a disk that was deleted since, is no reason.
   */
  Optional<String> obstacle() {
    return promotionBackup()
        .flatMap(
            taken ->
                new StandbyGroup(
                        own,
                        partners.stream()
                            .filter(its -> taken.group().contains(its.source()))
                            .toList())
                    .mismatch(taken));
  }

  /** Says so if the others can't match a promotion with this backup. */
  Optional<String> mismatch(Standby.Applied taken) {
    if (!own.agreed().isEmpty() && !own.agreed().equals(taken.backup())) {
      return Optional.of("another volume of its group was promoted with backup " + own.agreed());
    }
    return partners.stream().allMatch(its -> its.held(taken.backup()).isPresent())
        ? Optional.empty()
        : Optional.of("other standbys of its group lack backup " + taken.backup());
  }
}
