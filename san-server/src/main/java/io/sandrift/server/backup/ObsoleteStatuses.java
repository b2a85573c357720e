package io.sandrift.server.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Chooses the statuses to drop among those of volumes that the cluster doesn't have, so that
 * ZooKeeper's tree doesn't grow with each deleted volume. Only the times of verifications are lost
 * by that; a status that names damage always stays. Does no I/O.
 */
final class ObsoleteStatuses {

  static final Duration KEPT_FOR = Duration.ofDays(90);

  /** Not for read-only targets, whose volumes may well exist in another cluster. */
  static final int MAX_KEPT = 100;

  private ObsoleteStatuses() {}

  /**
   * @param absent the statuses of volumes that the cluster doesn't have
   * @param isWritable whether the cluster writes to a target, by its name
   */
  static List<BackupStatus> among(
      List<BackupStatus> absent, Predicate<String> isWritable, Instant now) {
    List<BackupStatus> newestFirst =
        absent.stream()
            .filter(status -> !status.verified().hasDamage())
            .sorted(Comparator.comparing(ObsoleteStatuses::lastVerified).reversed())
            .toList();
    List<BackupStatus> obsolete = new ArrayList<>();
    int kept = 0;
    for (BackupStatus status : newestFirst) {
      if (lastVerified(status).isBefore(now.minus(KEPT_FOR))
          || (isWritable.test(status.target()) && ++kept > MAX_KEPT)) {
        obsolete.add(status);
      }
    }
    return obsolete;
  }

  private static Instant lastVerified(BackupStatus status) {
    return status.verified().times().values().stream().max(Instant::compareTo).orElse(Instant.MIN);
  }
}
