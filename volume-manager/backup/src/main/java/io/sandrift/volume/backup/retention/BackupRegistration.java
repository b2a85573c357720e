package io.sandrift.volume.backup.retention;

import io.sandrift.volume.backup.format.BackupDamageException;
import io.sandrift.volume.backup.format.BackupName;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.transfer.PieceDevice;
import io.sandrift.volume.backup.transfer.PieceRanges;
import io.sandrift.volume.backup.transfer.TransferControl;
import io.sandrift.volume.backup.transfer.Upload;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Protects one backup in progress from concurrent garbage collection at its target. It takes the
 * backup through three steps: it registers the backup in the {@link TargetLedger}, the shared
 * record of running jobs, then uploads the data, and finally writes the root (the backup's
 * manifest).
 */
public final class BackupRegistration {

  private final Repository repository;
  private final TargetLedger.Store ledger;
  private final String key;
  private final TargetLedger.User user;
  private final @Nullable BackupRoot base;
  private final InstantSource clock;
  private boolean repairsBase;

  private BackupRegistration(
      Repository repository,
      TargetLedger.Store ledger,
      String key,
      TargetLedger.User user,
      InstantSource clock) {
    this.repository = repository;
    this.ledger = ledger;
    this.key = key;
    this.user = user;
    this.base = readable(repository, user.base());
    this.clock = clock;
  }

  /**
   * Registers a backup, or finds the registration that an earlier leader of its job has made. The
   * job releases it in the ledger when it ends.
   *
   * @param base an earlier backup with similar content; null for none
   */
  public static BackupRegistration register(
      Repository repository,
      TargetLedger.Store ledger,
      String job,
      BackupName backup,
      @Nullable BackupName base,
      InstantSource clock) {
    String key = backup.root();
    TargetLedger after =
        ledger.update(before -> before.register(key, job, backup, base, clock.instant()));
    return new BackupRegistration(
        repository, ledger, key, Objects.requireNonNull(after.users().get(key)), clock);
  }

  private static @Nullable BackupRoot readable(Repository repository, @Nullable BackupName backup) {
    try {
      return backup == null ? null : repository.root(backup).orElse(null);
    } catch (BackupDamageException e) {
      return null;
    }
  }

  /** The backup whose objects this one may name; null for none. */
  public @Nullable BackupRoot base() {
    return base;
  }

  /**
   * @param damaged the base's pieces that must be sent again
   */
  public Upload upload(PieceRanges damaged, PieceDevice snapshot, TransferControl supervisor) {
    repairsBase |= damaged.hasAny();
    return new Upload(
        repository,
        user.generation(),
        base == null ? Upload.Base.NONE : new Upload.Base(base.top(), damaged),
        snapshot,
        supervisor);
  }

  /** Writes the root, with which the backup exists. An immutable backup is locked first. */
  public void commit(BackupRoot root) {
    Instant lockedUntil =
        repository
            .immutable()
            .filter(store -> !store.period().isZero())
            .map(
                store ->
                    BackupLock.lockTree(
                        repository, store, root.top(), base, repairsBase, clock.instant()))
            .orElse(Instant.EPOCH);
    List<String> tokens = new ArrayList<>();
    repository.write(
        root,
        lockedUntil,
        write -> {
          // After a failure the first token stays unconfirmed, and stands for all failed attempts.
          if (tokens.size() < 2) {
            tokens.add(UUID.randomUUID().toString());
          }
          String token = tokens.get(tokens.size() - 1);
          ledger.update(before -> before.announce(key, user, token, clock.instant()));
          write.run();
          ledger.update(before -> before.confirm(token));
        });
  }
}
