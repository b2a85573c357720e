package io.sandrift.server.backup;

import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.format.RepositoryListing;
import io.sandrift.volume.backup.transfer.PieceRanges;
import io.sandrift.volume.backup.transfer.Verification;
import io.sandrift.volume.text.Words;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The job that verifies backups by reading them from their target, and records which are damaged.
 */
final class VerifyTask implements BackupJobTask {

  /** The prefix of the failure message of a job that has finished, and found damage. */
  private static final String FOUND = "damaged: ";

  private final BackupContext host;
  private final BackupTables tables;

  VerifyTask(BackupContext host, BackupTables tables) {
    this.host = host;
    this.tables = tables;
  }

  @Override
  public void run(
      BackupJobControl control, BackupTarget target, Repository repository, Executor threads) {
    List<BackupJob.Part> parts = control.job().parts();
    Supplier<List<BackupName>> all =
        () -> new BackupIndex(repository, tables.ledger(target).read()).names();
    RepositoryListing contents =
        new BackupIndex(repository, tables.ledger(target).read()).contents();
    List<BackupName> chosen =
        contents.backups().stream()
            .filter(name -> parts.isEmpty() || parts.stream().anyMatch(part -> selects(part, name)))
            .toList();
    Verification verification = new Verification(repository, control, threads);
    Set<BackupName> seen = new HashSet<>(chosen);
    Map<BackupName, PieceRanges> damaged =
        verification.run(
            chosen,
            all,
            name -> {
              control.reached((chosen.indexOf(name) + 1.0) / chosen.size());
              if (control.isCheckpointDue()) {
                control.save("", own -> own);
              }
            });
    // A backup that was deleted meanwhile is expected to lack pieces, and doesn't count as damaged.
    List<BackupName> remaining = all.get();
    damaged.keySet().retainAll(new HashSet<>(remaining));

    control.conclude(Words.counted(chosen.size(), "backup") + " read, no damage");
    record(target, new HashSet<>(chosen), damaged, remaining, parts);
    // A backup that begins after an iteration knows of the damage. One that is running is told to
    // check its pieces, and one that has ended appears in the next listing.
    for (boolean hasNewDamage = !damaged.isEmpty(); hasNewDamage; ) {
      if (target.writable()) {
        tables.markRunningBackupsUnverified(
            target.name(),
            tables.ledger(target).update(ledger -> ledger.nextGeneration(host.clock().instant())));
      }
      List<BackupName> now = all.get();
      seen.addAll(damaged.keySet());
      Map<BackupName, PieceRanges> more =
          verification.damagedAmong(now.stream().filter(seen::add).toList());
      record(target, Set.of(), more, now, List.of());
      damaged.putAll(more);
      hasNewDamage = !more.isEmpty();
    }
    if (!damaged.isEmpty()) {
      throw BackupException.conflict(
          FOUND
              + Words.listed(damaged.keySet().stream().map(BackupName::id).distinct().toList())
              + "; 'sandrift backup list "
              + target.name()
              + "' shows the bytes. The next backup of each volume is whole");
    }
    if (contents.warning().isPresent() && (parts.isEmpty() || chosen.isEmpty())) {
      throw BackupException.conflict(contents.warning().orElseThrow());
    }
  }

  private static boolean selects(BackupJob.Part part, BackupName name) {
    return part.backup() == null ? part.volume().equals(name.volume()) : part.backup().equals(name);
  }

  private void record(
      BackupTarget target,
      Set<BackupName> read,
      Map<BackupName, PieceRanges> damaged,
      List<BackupName> remaining,
      List<BackupJob.Part> parts) {
    Instant now = host.clock().instant();
    Map<String, List<BackupName>> byVolume = BackupIndex.byVolume(remaining);
    Set<String> verified = new HashSet<>();
    read.forEach(name -> verified.add(name.volume()));
    parts.forEach(part -> verified.add(part.volume()));
    Set<String> volumes = new HashSet<>(verified);
    damaged.keySet().forEach(name -> volumes.add(name.volume()));
    for (String volume : volumes) {
      List<BackupName> names = byVolume.getOrDefault(volume, List.of());
      tables.changeStatus(
          target.name(),
          volume,
          status -> {
            BackupStatus.Verified before =
                status.verified().retaining(id -> names.contains(new BackupName(volume, id)));
            Map<String, Instant> times = new HashMap<>(before.times());
            Map<String, PieceRanges> bad = new HashMap<>(before.damaged());
            for (BackupName name : names) {
              if (read.contains(name)) {
                times.put(name.id(), now);
                bad.remove(name.id());
              }
              damaged
                  .getOrDefault(name, PieceRanges.NONE)
                  .ranges()
                  .forEach(
                      range ->
                          bad.put(
                              name.id(),
                              bad.getOrDefault(name.id(), PieceRanges.NONE)
                                  .with(range.first(), range.end())));
            }
            return status.with(
                new BackupStatus.Verified(
                    verified.contains(volume) ? now : before.at(), times, bad, null));
          });
    }
  }

  @Override
  public void finish(BackupJob job, BackupTarget target) {
    if (!job.failure().isEmpty()
        && !job.failure().startsWith(FOUND)
        && job.order().by().isEmpty()) {
      BackupStatus.Failure failure =
          new BackupStatus.Failure(host.clock().instant(), job.failure(), true);
      job.parts()
          .forEach(
              part ->
                  tables.changeStatus(
                      target.name(),
                      part.volume(),
                      status -> status.with(status.verified().failed(failure))));
    }
  }
}
