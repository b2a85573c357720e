package io.sandrift.volume.backup.retention;

import io.sandrift.load.task.Worker;
import io.sandrift.volume.backup.format.BackupDamageException;
import io.sandrift.volume.backup.format.BackupRoot;
import io.sandrift.volume.backup.format.ImmutableStore;
import io.sandrift.volume.backup.format.ObjectId;
import io.sandrift.volume.backup.format.Repository;
import io.sandrift.volume.backup.format.TreeWalk;
import io.sandrift.volume.backup.target.TargetException;
import io.sandrift.volume.backup.transfer.RequestWindow;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sets S3 Object Locks on all objects that an immutable backup needs, before its root is written
 * and declares it locked.
 *
 * <p>Each lock costs requests, and an unchanged piece belongs to every backup. So locks are set for
 * twice the period. With 30 days, the backups of days 0 to 30 are locked until day 60, and lock
 * only their new pieces. The first one after that locks all its pieces until day 90.
 */
final class BackupLock {

  private BackupLock() {}

  /**
   * Returns until when the tree is locked.
   *
   * @param base the backup whose objects weren't sent again; null for none
   * @param repairsBase whether some were, so that its locks don't cover them
   */
  static Instant lockTree(
      Repository repository,
      ImmutableStore store,
      @Nullable ObjectId top,
      @Nullable BackupRoot base,
      boolean repairsBase,
      Instant now) {
    Instant least = now.plus(store.period());
    Instant most = least.plus(store.period()).plusSeconds(1).truncatedTo(ChronoUnit.SECONDS);
    Instant ofBase = base == null ? Instant.EPOCH : repository.lockedUntil(base.name());
    // A later time may be forged, and no lock can be shortened.
    boolean isCovered = !repairsBase && !ofBase.isBefore(least) && !ofBase.isAfter(most);
    Instant until = isCovered ? ofBase : most;
    forEach(
        repository, top, base == null ? null : base.top(), it -> repository.lockSent(it, until));
    if (!isCovered) {
      if (base != null) {
        forEach(repository, top, null, it -> repository.run(() -> store.lock(it.name(), until)));
      }
      repository.run(() -> store.lockMarker(until));
    }
    return until;
  }

  /** Locks the objects in which a tree differs from another. */
  private static void forEach(
      Repository repository,
      @Nullable ObjectId top,
      @Nullable ObjectId other,
      Consumer<ObjectId> lock) {
    try (Worker threads = new Worker("backup-locks", RequestWindow.MAX_TASKS);
        RequestWindow window = new RequestWindow(threads, repository.roundTrip())) {
      TreeWalk.differences(
          repository,
          top,
          other,
          0,
          new TreeWalk.Visitor() {
            @Override
            public void piece(long piece, @Nullable ObjectId object) {
              if (object != null) {
                page(object);
              }
            }

            @Override
            public void page(ObjectId object) {
              window.submit(() -> lock.accept(object));
            }
          });
      window.drain();
    } catch (BackupDamageException e) {
      throw TargetException.refused(
          "the backup can't be locked, as " + e.getMessage() + "; run 'sandrift backup verify'");
    }
  }
}
