package io.sandrift.volume.backup.retention;

import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Chooses the backups of deleted volumes that an administrator wants to expire. No {@link
 * RetentionRule} reaches them, because those apply only after a new backup. Does no I/O.
 *
 * @param before a volume with a backup from this time on keeps all its backups
 * @param includesManual whether backups that no schedule made expire too
 */
public record BackupExpiry(Instant before, boolean includesManual) {

  /**
   * Returns the expired backups, oldest first. A group expires only as a whole, since its other
   * backups wouldn't count without this one.
   *
   * @param roots all backups of the volumes that may lose them
   * @param existing all backups at the target
   * @param isLocked whether a backup can't be deleted yet
   */
  public List<BackupRoot> expired(
      List<BackupRoot> roots, Set<BackupName> existing, Predicate<BackupName> isLocked) {
    Set<String> recent =
        roots.stream()
            .filter(root -> !root.taken().isBefore(before))
            .map(root -> root.name().volume())
            .collect(Collectors.toSet());
    List<BackupRoot> due =
        roots.stream()
            .filter(root -> !recent.contains(root.name().volume()))
            .filter(root -> (includesManual || root.scheduled()) && !isLocked.test(root.name()))
            .toList();
    Set<BackupName> staying = new HashSet<>(existing);
    due.forEach(root -> staying.remove(root.name()));
    return due.stream()
        .filter(root -> root.group().stream().noneMatch(staying::contains))
        .sorted(Comparator.comparing(BackupRoot::taken).thenComparing(root -> root.name().root()))
        .toList();
  }
}
