package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.retention.SuccessorCheck;
import io.sandrift.volume.backup.retention.TargetLedger;
import io.sandrift.volume.catalog.Volume;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The last step of a scheduled backup job: deletes the expired backups of the job's volumes, unless
 * the backups that stay turn out to be damaged. Used once; blocks.
 */
record ScheduledExpiry(
    BackupContext host,
    BackupTables tables,
    BackupJob job,
    BackupTarget target,
    Repository repository) {

  void run(BackupIndex index, SuccessorCheck check) {
    GroupRetention group = read(index);
    Set<String> ids = deletable(group);
    TargetLedger.Store ledger = tables.ledger(target);
    if (ids.isEmpty() || ledger.read().deleted().size() >= TargetLedger.MAX_DELETED) {
      return;
    }
    for (GroupRetention.Member member : group.members()) {
      if (member.coverage().isVerified() && !hasIntactSuccessors(group, member, ids, check)) {
        // The verification marks the damaged backups, and the rules then keep the intact ones.
        Volume volume = member.coverage().volume();
        tables.queueVerification(
            job, volume.id().toString(), volume.name().value(), host.clock().instant());
        throw BackupException.conflict(
            "no old backup was deleted, because a later one of '%s' is damaged; 'sandrift backup list %s' shows it after the verification that has begun"
                .formatted(volume.name(), target.name()));
      }
    }
    // The check may have taken long, and a user may have asked to keep more meanwhile.
    ids.retainAll(read(new BackupIndex(repository, ledger.read())).expired(host.clock().instant()));
    List<BackupName> expired = group.named(ids);
    ledger.update(before -> before.delete(expired));
    for (GroupRetention.Member member : group.members()) {
      tables.changeStatus(
          target.name(),
          member.coverage().status().volume(),
          status -> status.with(status.verified().retaining(id -> !ids.contains(id))));
    }
  }

  private GroupRetention read(BackupIndex index) {
    return new GroupRetention(
        job.parts().stream()
            .flatMap(part -> host.findVolume(part.volume()).stream())
            .map(
                volume ->
                    new GroupRetention.Member(
                        tables.coverage(target.name(), volume),
                        index.readable(index.namesOf(volume.id().toString()))))
            .toList());
  }

  /** The ids of the oldest expired backups that have no lock. */
  private Set<String> deletable(GroupRetention group) {
    Instant now = host.clock().instant();
    Set<String> ids = group.expired(now);
    ids.remove(job.id());
    group.named(ids).stream()
        .filter(name -> repository.lockedUntil(name).isAfter(now))
        .forEach(name -> ids.remove(name.id()));
    return ids.stream()
        .sorted()
        .limit(TargetLedger.MAX_DELETED / 8 / job.parts().size())
        .collect(Collectors.toCollection(HashSet::new));
  }

  private static boolean hasIntactSuccessors(
      GroupRetention group, GroupRetention.Member member, Set<String> ids, SuccessorCheck check) {
    Predicate<BackupRoot> isExpired = backup -> ids.contains(backup.name().id());
    return check.allowsDeleting(
        member.backups().stream().filter(isExpired.and(its -> !member.isDamaged(its))).toList(),
        member.backups().stream().filter(isExpired.or(group.isUnusable(member)).negate()).toList());
  }
}
